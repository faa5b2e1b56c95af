package io.braid.broker.reader;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.ReadQuota;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.network.SharedBudget;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads committed records for the streams of a node. All readers of one user share their fetches, which have that
 * user's permissions and quotas. Nothing is cached: a read of existing records always reaches the leader.
 *
 * <p>Thread-safe. Call a method on the event loop that you pass to it. Its futures complete there, and fail with Kafka's
 * {@code ApiException}s. Charge a page to a budget, or drop it, in the callback that receives it.
 */
public final class SharedReader implements AutoCloseable {
    /** The offset that represents the end of a partition. */
    public static final long LATEST = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(SharedReader.class);
    private static final long READ_TIMEOUT_MS = 10_000;
    /** The limit for unshared fetches in flight on one event loop, which bounds their requests when many readers resume. */
    private static final int MAX_DIRECT_READS = 32;

    /** The heap that one decoding reserves, because a small batch can expand to the largest record. */
    private static final long DECODING_BYTES = 4L * Fetched.MAX_BYTES;

    private static final long MAX_QUEUED_BYTES = 32 << 20;

    /** The address of a caller that stands for a user on all hosts. */
    public static final InetSocketAddress ANY_HOST =
            new InetSocketAddress(NetUtil.createInetAddressFromIpAddressString("0.0.0.0"), 0);

    private final ReaderServices services;
    private final SharedBudget queues;
    private final FutureTopics futureTopics;

    private final Map<EventExecutor, ConcurrencyLimiter> turns = new ConcurrentHashMap<>();
    private final ConcurrencyLimiter decodings =
            new ConcurrencyLimiter((int) (MemoryShare.DECODED_PAGES.bytes() / DECODING_BYTES));
    private final Map<Caller, List<Fanout>> fanouts = new HashMap<>(); // guarded by this
    private volatile boolean closed;

    public SharedReader(ReaderServices services) {
        this.services = services;
        this.queues = services.heap().part(services.heap().setting(), MAX_QUEUED_BYTES);
        this.futureTopics = new FutureTopics(services);
        services.metadata().onImage(futureTopics::onImage);
    }

    /**
     * Reads existing records, with one request if the offset is within the log. Retries through leader changes.
     *
     * @param maxBytes limits the fetched batches, except for the first
     */
    public CompletableFuture<Page> read(
            Caller caller, EventExecutor loop, TopicImage topic, int partition, Position from, int maxBytes) {
        return new DirectReads(this, caller, loop, topic)
                .read(partition, from, maxBytes, services.metadata().runtime().monotonicMs() + READ_TIMEOUT_MS, 0);
    }

    /** Returns the last stable offset of each partition. Retries through leader changes. */
    public CompletableFuture<Map<Integer, Position>> ends(Caller caller, EventExecutor loop, TopicImage topic) {
        Map<Integer, Position> ends = new TreeMap<>();
        IntStream.range(0, topic.partitionCount()).forEach(partition -> ends.put(partition, Position.at(LATEST)));
        Consumer<Page> found = page -> ends.put(page.partition(), page.nextPosition());
        return new DirectReads(this, caller, loop, topic)
                .fetch(ends, 1)
                .thenAccept(round -> round.pages().forEach(found))
                .thenCompose(first -> Futures.all(List.copyOf(ends.keySet()).stream()
                        .filter(partition -> ends.get(partition).offset() == LATEST)
                        .map(partition -> read(caller, loop, topic, partition, Position.at(LATEST), 1)
                                .thenAccept(found))
                        .toList()))
                .thenApply(all -> ends);
    }

    /**
     * Follows partitions. Throws an {@code ApiException} if the caller may not read the topic, or the budget is exhausted.
     *
     * @param from the start in each partition
     * @param key selects the records with this key, and those whose key names a schema, which only the caller can compare
     */
    public Subscription subscribe(
            Caller caller, EventExecutor loop, TopicImage topic, Map<Integer, Position> from, Optional<byte[]> key) {
        return new Subscription(new DirectReads(this, caller, loop, topic), from, key);
    }

    /** Returns a user's quota, for records that reach the user in another way. */
    public ReadQuota quota(Caller caller) {
        return services.quotas().apply(caller);
    }

    /** Completes on a worker thread once a topic exists. Authorize the reader first, and cancel the future when it leaves. */
    public CompletableFuture<TopicImage> awaitTopic(String name) {
        return futureTopics.await(name);
    }

    /** Returns the readers with which a caller shares a topic: those on any host, unless an ACL requires the caller's host. */
    Fanout fanout(Caller caller, EventExecutor loop, TopicImage topic) {
        Caller anywhere = at(caller, ANY_HOST);
        return fanout(
                services.authorizer().quietly().allowsRead(anywhere, topic)
                        ? anywhere
                        : at(
                                caller,
                                new InetSocketAddress(caller.remoteAddress().getAddress(), 0)),
                loop);
    }

    private static Caller at(Caller caller, InetSocketAddress host) {
        return new Caller(caller.principal(), caller.listener(), host, caller.clientId());
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized Fanout fanout(Caller user, EventExecutor loop) {
        List<Fanout> all = fanouts.computeIfAbsent(user, any -> new ArrayList<>());
        for (Fanout known : all) {
            if (known.loop() == loop) {
                return known;
            }
        }
        Fanout created = new Fanout(
                this,
                user,
                loop,
                all.isEmpty() ? new SharedFetch(this, user, loop) : all.get(0).fetch());
        all.add(created);
        return created;
    }

    synchronized void remove(Fanout fanout) {
        fanouts.get(fanout.user()).remove(fanout);
        fanouts.remove(fanout.user(), List.of());
    }

    ReaderConnection connect(Caller caller, EventExecutor loop) {
        return new ReaderConnection(services, decodings, caller, loop);
    }

    ConcurrencyLimiter turns(EventExecutor loop) {
        return turns.computeIfAbsent(loop, any -> new ConcurrencyLimiter(MAX_DIRECT_READS));
    }

    ReaderServices services() {
        return services;
    }

    SharedBudget queues() {
        return queues;
    }

    /** Runs a task on a thread, unless the node has stopped that thread. */
    public static void post(Executor thread, Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("dropped a reader's task during shutdown", e);
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Stops the shared fetches. */
    @Override
    public void close() {
        closed = true;
    }
}
