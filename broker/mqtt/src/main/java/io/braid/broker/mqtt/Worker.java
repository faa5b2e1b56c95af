package io.braid.broker.mqtt;

import io.braid.broker.access.Caller;
import io.braid.broker.config.TopicSettings;
import io.braid.broker.data.Sender;
import io.braid.broker.reader.Page;
import io.braid.broker.reader.SharedReader;
import io.braid.broker.writer.KeyReads;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.acl.Acls;
import io.braid.protocol.Principal;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.util.concurrent.EventExecutor;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/** One event loop with its connections and hubs, and its access to the node. Owned by that loop. */
final class Worker {
    private static final long TICK_MS = 1_000;

    /** Bounds the memory of the reads that no connection has been charged for yet. */
    private static final int MAX_READS = 32;

    private record HubId(Caller user, Uuid topicId) {}

    final MqttServer server;
    final MqttServices services;
    final MqttCounters counters;
    final EventExecutor loop;
    final NodeRuntime runtime;
    final SessionStore sessions = new SessionStore(this);
    final MessageStore messages = new MessageStore(this);
    final LatestRecords latest = new LatestRecords(this);
    final Wills wills = new Wills(this);
    final Set<Connection> connections = new LinkedHashSet<>();

    private final ConcurrencyLimiter reads = new ConcurrencyLimiter(MAX_READS);
    private final Map<HubId, Hub> hubs = new LinkedHashMap<>();
    private final Map<String, TopicImage> topics = new HashMap<>();
    private ClusterImage topicsImage;
    private Acls checkedAcls;
    private boolean ticking;

    Worker(MqttServer server, EventExecutor loop) {
        this.server = server;
        this.services = server.services;
        this.counters = server.counters();
        this.loop = loop;
        this.runtime = services.metadata().runtime();
    }

    void add(Connection connection) {
        connections.add(connection);
        scheduleTick();
    }

    private void scheduleTick() {
        if (!ticking && !(connections.isEmpty() && hubs.isEmpty())) {
            ticking = true;
            after(TICK_MS, this::tick);
        }
    }

    /** One pass replaces the timers of all connections. */
    @SuppressWarnings("ReferenceEquality") // images share unchanged ACLs
    private void tick() {
        ticking = false;
        scheduleTick();
        Acls acls = image().acls();
        boolean aclsChanged = acls != checkedAcls;
        checkedAcls = acls;
        long nowMs = runtime.monotonicMs();
        List.copyOf(connections).forEach(connection -> connection.onTick(nowMs, aclsChanged));
        hubs.values().removeIf(Hub::closeIfIdle);
    }

    ClusterImage image() {
        return services.metadata().image();
    }

    @SuppressWarnings("ReferenceEquality")
    TopicImage topic(String name) {
        ClusterImage image = image();
        if (image != topicsImage) {
            topicsImage = image;
            topics.clear();
        }
        TopicImage known = topics.get(name);
        return known != null ? known : topics.computeIfAbsent(name, any -> MqttTopics.find(image, name));
    }

    /** Returns the topic of a stored place, or its copy. */
    Optional<TopicImage> topicOf(Source source) {
        return image().topic(source.topic())
                .filter(found -> found.id().equals(source.topicId())
                        || (MqttTopics.isSame(found, source.topicId()) && source.partition() < found.partitionCount()));
    }

    /** Reads from a stored place. If the page lacks that record, it no longer exists. */
    CompletableFuture<Page> read(Caller caller, TopicImage topic, Source source, int maxBytes) {
        return services.reader()
                .read(caller, loop, topic, source.partition(), Position.at(source.offset()), maxBytes)
                .thenCompose(page ->
                        page.next() > source.offset() || !source.topicId().equals(topic.id())
                                ? CompletableFuture.completedFuture(page)
                                : requireLost(caller, topic, source).thenApply(lost -> page));
    }

    /** A new leader's fetches end early until it knows what is committed, so only its end offset and epoch prove a loss. */
    private CompletableFuture<Void> requireLost(Caller caller, TopicImage topic, Source source) {
        return services.reader().ends(caller, loop, topic).thenAccept(ends -> {
            Position end = ends.get(source.partition());
            if (end.offset() > source.offset() || (end.hasEpoch() && end.epoch() <= source.epoch())) {
                throw Reason.BUSY.because("the leader of topic " + topic.name() + " is behind the session; reconnect");
            }
        });
    }

    TopicSettings settings(TopicImage topic) {
        return services.settings().of(image(), topic);
    }

    Hub hub(Caller user, TopicImage topic) {
        return hubs.compute(
                new HubId(user, topic.id()),
                (id, known) -> known == null || known.isClosed() ? new Hub(this, user, topic) : known);
    }

    Sender sender(Caller caller) {
        return new Sender(caller, loop, pauseMs -> {}, () -> false);
    }

    /** The node's own reads wait for an index that is being built, because they have no alternative. */
    KeyReads keys(Caller caller) {
        return new KeyReads(services.data(), sender(caller), caller.equals(Access.NODE));
    }

    /** Runs a read in its holder's turn. The result must be charged or dropped in its callback. */
    <T> CompletableFuture<T> inTurn(Access client, Supplier<CompletableFuture<T>> read) {
        return inTurn(client.holder(), read);
    }

    <T> CompletableFuture<T> inTurn(Principal holder, Supplier<CompletableFuture<T>> read) {
        return reads.submit(holder, read);
    }

    /** Returns a future that completes like another, but on this loop. */
    <T> CompletableFuture<T> onLoop(CompletableFuture<T> other) {
        return other.isDone() ? other : other.whenCompleteAsync((result, failure) -> {}, this::post);
    }

    /** Runs a task on this loop, unless the node has stopped it. Any thread may call it. */
    void post(Runnable task) {
        SharedReader.post(loop, task);
    }

    void after(long delayMs, Runnable task) {
        var unused = loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }

    CompletableFuture<Void> pause(long ms) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        after(ms, () -> elapsed.complete(null));
        return elapsed;
    }

    /** Turns an exception of the first step into a failed future. */
    static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> step) {
        try {
            return step.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns as much of a prefix as a listing accepts. */
    static byte[] listable(String prefix) {
        byte[] bytes = Utils.utf8(prefix);
        return Arrays.copyOf(bytes, Math.min(bytes.length, KeyApis.MAX_PREFIX_BYTES));
    }

    /** Returns whether one of the node's own topics has at least a number of keys with a prefix. */
    CompletableFuture<Boolean> hasKeys(String topic, String prefix, int count) {
        return keys(Access.NODE)
                .list(new KeyListQuery(
                        topic, listable(prefix), Optional.empty(), count, false, KeyQuery.DEFAULT_MAX_BYTES))
                .thenApply(list -> list.keys().size() >= count);
    }
}
