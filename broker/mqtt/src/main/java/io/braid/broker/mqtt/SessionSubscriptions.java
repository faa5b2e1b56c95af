package io.braid.broker.mqtt;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.handler.Futures;
import io.braid.image.TopicImage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;

/** The subscriptions of one connection, and the readers that serve them. Owned by the connection's event loop. */
final class SessionSubscriptions {
    private static final String SHARE = "$share/";
    private static final int MAX_BYTES = 2 << 20;
    private static final int OBJECT_BYTES = 300;
    private static final int SHARED_FEED_BYTES = 4 << 10;
    private static final short NO_SUBSCRIPTION_EXISTED = 0x11;

    /** One subscription. Its readers exist once it has started. */
    private static final class Entry {
        FilterOptions options;
        TopicFilter filter;

        /** The name and the share group of a shared subscription, or null. */
        String share;

        String group;
        RouteHistory routes;
        final List<String> topics = new ArrayList<>(1);
        long heapBytes;
        boolean started;
        final List<Feed.Interest> interests = new ArrayList<>(1);
        final List<SharedFeed> shared = new ArrayList<>(0);
    }

    private final Connection connection;
    private final Worker worker;
    private final Map<String, Entry> entries = new LinkedHashMap<>(2);
    private final Map<String, Feed> feeds = new TreeMap<>();
    private final List<SharedFeed> shared = new ArrayList<>(0);
    private final ArrayDeque<RetainedMessages> retained = new ArrayDeque<>(0);
    private final long createdMs;
    private long heapBytes;

    /** Whether the session was resumed with former routes. */
    private boolean rerouted;

    /** Whether a SUBACK is outstanding, which must precede the retained messages. */
    private boolean subscribing;

    /** Whether a read has failed or found no memory, so that the next waits for a tick, or until the outbox has emptied. */
    private boolean resting;

    private boolean restedEmpty;

    SessionSubscriptions(Connection connection) {
        this.connection = connection;
        this.worker = connection.worker;
        this.createdMs = worker.runtime.wallMs();
    }

    /** Validates and authorizes a subscription. */
    private Entry parse(FilterOptions options) {
        Entry entry = new Entry();
        String text = options.text();
        entry.options = options;
        if (text.startsWith(SHARE)) {
            String[] parts = text.substring(SHARE.length()).split("/", 2);
            if (parts.length < 2 || !TopicFilter.isName(parts[0])) {
                throw Reason.INVALID_FILTER.because("'" + text + "' is not of the form $share/NAME/FILTER");
            }
            entry.share = parts[0];
            entry.group = MqttTopicNames.GROUP_PREFIX + Access.owner(parts[0]) + ":" + parts[1];
            text = parts[1];
        }
        entry.filter = new TopicFilter(text);
        entry.routes = new RouteHistory(worker.server.routes.within(entry.filter));
        entry.heapBytes = 3L * options.text().length();
        authorize(entry);
        entry.routes.current.topics().forEach(topic -> addTopic(entry, worker.topic(topic)));
        return entry;
    }

    private void addTopic(Entry entry, TopicImage topic) {
        connection.access.authorize(worker.services.authorizer(), AclOperation.READ, topic);
        MqttTopics.checkSubscribable(topic);
        entry.topics.add(topic.name());
        entry.heapBytes += OBJECT_BYTES
                + (entry.share != null
                        ? SHARED_FEED_BYTES
                        : FilterTrie.LEVEL_BYTES * (long) TopicFilter.levels(entry.filter.text()).length)
                + (long) Long.BYTES * topic.partitionCount();
    }

    /** Parses a stored subscription. A former topic is omitted if it was deleted, or if the client may no longer read it. */
    private Entry parse(StoredFilter stored, Map<String, StoredFeed> positions) {
        Entry entry = parse(stored.options());
        for (String name : entry.routes.resume(entry.share == null ? stored.routes() : List.of(), createdMs)) {
            try {
                worker.image()
                        .topic(name)
                        .filter(topic -> !entry.topics.contains(name)
                                && positions.containsKey(name)
                                && MqttTopics.isSame(topic, positions.get(name).topicId()))
                        .ifPresent(topic -> addTopic(entry, topic));
            } catch (Rejection e) {
                connection.warn(e);
            }
            rerouted = true;
        }
        return entry;
    }

    private void authorize(Entry entry) {
        Authorizer authorizer = worker.services.authorizer();
        connection.access.checkFilter(entry.filter);
        entry.topics.forEach(topic -> connection.access.authorize(authorizer, AclOperation.READ, worker.topic(topic)));
        if (entry.share != null) {
            connection.access.checkShare(authorizer, entry.share, entry.group);
        }
    }

    /** Throws if the client has lost the permission for a subscription. */
    void authorize() {
        entries.values().forEach(this::authorize);
    }

    /** Throws if the client may not read a stored subscription. Resuming without it would lose its messages silently. */
    void checkResumable(Subscribed stored) {
        stored.filters().forEach(filter -> parse(filter.options()));
    }

    CompletableFuture<Void> resume(Subscribed stored) {
        List<Entry> all = stored.filters().stream()
                .map(filter -> parse(filter, stored.feeds()))
                .toList();
        all.forEach(this::register);
        Map<String, StoredFeed> positions = new TreeMap<>(stored.feeds());
        return prepare(all)
                .thenCompose(prepared -> findRerouted(positions, stored.routedMs()))
                .thenRun(() -> {
                    connection.outbox.resume(stored.inFlight());
                    feeds.forEach((topic, feed) -> feed.resume(positions.get(topic)));
                    for (int i = 0; i < all.size(); i++) {
                        StoredFilter filter = stored.filters().get(i);
                        start(all.get(i), feed -> storedStarts(filter, positions.get(feed.hub.topic.name()), feed));
                        if (filter.awaitsRetained()) {
                            sendRetained(all.get(i));
                        }
                    }
                });
    }

    /** Adds a position for each topic to which the routes have moved names since a time. */
    private CompletableFuture<?> findRerouted(Map<String, StoredFeed> positions, long sinceMs) {
        return Futures.all(feeds.values().stream()
                .map(feed -> feed.hub)
                .filter(hub -> !positions.containsKey(hub.topic.name()))
                .map(hub -> hub.positionAt(sinceMs).thenAccept(found -> positions.put(hub.topic.name(), found)))
                .toList());
    }

    private static long[] storedStarts(StoredFilter filter, StoredFeed position, Feed feed) {
        TopicImage topic = feed.hub.topic;
        List<Long> starts = MqttTopics.isSame(topic, position.topicId())
                ? filter.starts().getOrDefault(topic.name(), List.of())
                : List.of();
        long[] ends = feed.hub.starts(); // a log that has lost records may end earlier
        return IntStream.range(0, Math.min(starts.size(), ends.length))
                .mapToLong(partition -> Math.min(starts.get(partition), ends[partition]))
                .toArray();
    }

    Subscribed snapshot() {
        expireRoutes();
        Map<String, StoredFeed> positions = new TreeMap<>();
        feeds.forEach((topic, feed) -> {
            if (!feed.interests.isEmpty()) {
                positions.put(topic, feed.snapshot());
            }
        });
        Set<String> awaiting =
                retained.stream().map(one -> one.interest.options.text()).collect(Collectors.toSet());
        List<StoredFilter> filters = new ArrayList<>();
        for (Entry entry : entries.values()) {
            Map<String, List<Long>> starts = new TreeMap<>();
            for (Feed.Interest interest : entry.interests) {
                String topic = interest.feed.hub.topic.name();
                List<Long> offsets = positions.get(topic).offsets();
                if (IntStream.range(0, interest.starts.length).anyMatch(i -> interest.starts[i] > offsets.get(i))) {
                    starts.put(topic, Arrays.stream(interest.starts).boxed().toList());
                }
            }
            if (entry.started) {
                filters.add(new StoredFilter(
                        entry.options, awaiting.contains(entry.options.text()), starts, entry.routes.snapshot()));
            }
        }
        return new Subscribed(filters, positions, connection.outbox.snapshot(), createdMs);
    }

    CompletableFuture<Void> subscribe(MqttSubscribeMessage packet) {
        List<MqttTopicSubscription> wanted = packet.payload().topicSubscriptions();
        long id = Packets.number(
                packet.idAndPropertiesVariableHeader().properties(), MqttProperties.SUBSCRIPTION_IDENTIFIER, -1);
        if (wanted.isEmpty() || id == 0) {
            throw Reason.PROTOCOL_ERROR.because("a SUBSCRIBE needs a filter, and its identifier must not be 0");
        }
        int[] codes = new int[wanted.size()];
        Rejection[] cause = {null};
        Map<String, FilterOptions> granted = new LinkedHashMap<>();
        Set<String> withRetained = new HashSet<>();
        for (int i = 0; i < codes.length; i++) {
            FilterOptions options = options(wanted.get(i), (int) Math.max(0, id));
            try {
                boolean added = add(options);
                granted.put(options.text(), options);
                codes[i] = options.qos();
                var policy = wanted.get(i).option().retainHandling();
                if (policy == MqttSubscriptionOption.RetainedHandlingPolicy.SEND_AT_SUBSCRIBE
                        || (added
                                && policy
                                        == MqttSubscriptionOption.RetainedHandlingPolicy
                                                .SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS)) {
                    withRetained.add(options.text());
                }
            } catch (Rejection e) {
                if (e.isTemporary()) {
                    throw e;
                }
                codes[i] = e.reason.code;
                cause[0] = e;
                connection.warn(e);
            }
        }
        return prepare(granted.keySet().stream()
                        .map(entries::get)
                        .filter(entry -> !entry.started)
                        .toList())
                .thenCompose(prepared -> {
                    subscribing = true;
                    granted.values().forEach(options -> activate(options, withRetained.contains(options.text())));
                    return connection.session.save();
                })
                .thenRun(() -> {
                    subscribing = false;
                    connection.send(
                            connection.packets.subAck(packet.variableHeader().messageId(), codes, cause[0]));
                });
    }

    private FilterOptions options(MqttTopicSubscription wanted, int id) {
        MqttSubscriptionOption option = wanted.option();
        boolean isShared = wanted.topicFilter().startsWith(SHARE);
        int qos = option.qos().value();
        if (qos > 2
                || (isShared && option.isNoLocal())
                || !(connection.packets.version5 || option.equals(MqttSubscriptionOption.onlyFromQos(option.qos())))) {
            throw Reason.PROTOCOL_ERROR.because("the options of the filter '" + wanted.topicFilter() + "' are invalid");
        }
        return new FilterOptions(
                wanted.topicFilter(),
                isShared ? Math.min(1, qos) : qos,
                option.isNoLocal(),
                option.isRetainAsPublished(),
                id);
    }

    /** Registers a subscription unless it exists, and returns whether it is new. */
    private boolean add(FilterOptions options) {
        if (entries.containsKey(options.text())) {
            return false;
        }
        Entry entry = parse(options);
        int limit = worker.server.values.get(MqttKeys.MAX_SUBSCRIPTIONS);
        if (entry.topics.isEmpty()) {
            throw Reason.UNSPECIFIED.because("no topic has the names of '" + options.text() + "'; see mqtt.routes");
        } else if (entries.size() >= limit || heapBytes + entry.heapBytes > MAX_BYTES) {
            throw Reason.QUOTA_EXCEEDED.because("a session may have " + limit
                    + " subscriptions that need 2 MiB in total; use wildcards, or see " + MqttKeys.MAX_SUBSCRIPTIONS);
        }
        register(entry);
        return true;
    }

    private void register(Entry entry) {
        if (!connection.lease.tryAdd(entry.heapBytes)) {
            throw connection.lease.exhausted();
        }
        heapBytes += entry.heapBytes;
        entries.put(entry.options.text(), entry);
        worker.counters.subscriptions.increment();
    }

    /** Completes once the entries can start without a message from before this call. */
    private CompletableFuture<?> prepare(List<Entry> added) {
        List<CompletableFuture<Void>> steps = new ArrayList<>();
        Set<String> synced = new HashSet<>();
        for (Entry entry : added) {
            for (String topic : entry.topics) {
                if (entry.share != null) {
                    SharedFeed feed =
                            new SharedFeed(connection, worker.topic(topic), entry.filter, entry.group, entry.options);
                    entry.shared.add(feed);
                    steps.add(feed.start());
                } else if (synced.add(topic)) {
                    steps.add(feeds.computeIfAbsent(topic, this::newFeed).hub.sync());
                }
            }
        }
        return Futures.all(steps);
    }

    private Feed newFeed(String name) {
        TopicImage topic = worker.topic(name);
        Caller user = connection.access.authorize(worker.services.authorizer(), AclOperation.READ, topic);
        connection.lease.add((long) Feed.PARTITION_BYTES * topic.partitionCount());
        return new Feed(connection, worker.hub(user, topic));
    }

    private void activate(FilterOptions options, boolean withRetained) {
        Entry entry = entries.get(options.text());
        entry.options = options;
        entry.interests.forEach(interest -> interest.options = options);
        entry.shared.forEach(feed -> feed.options = options);
        if (!entry.started) {
            start(entry, feed -> feed.hub.starts());
        }
        if (withRetained) {
            sendRetained(entry);
        }
    }

    private void start(Entry entry, Function<Feed, long[]> starts) {
        entry.started = true;
        shared.addAll(entry.shared);
        if (entry.share == null) {
            for (String topic : entry.topics) {
                Feed feed = feeds.get(topic);
                entry.interests.add(feed.add(entry.filter, entry.routes, entry.options, starts.apply(feed)));
            }
        }
    }

    private void sendRetained(Entry entry) {
        resting = false;
        retained.removeIf(one -> entry.interests.contains(one.interest));
        entry.interests.stream()
                .filter(interest -> entry.routes.current.topics().contains(interest.feed.hub.topic.name()))
                .forEach(interest -> retained.add(new RetainedMessages(interest)));
    }

    CompletableFuture<Void> unsubscribe(MqttUnsubscribeMessage packet) {
        List<String> texts = packet.payload().topics();
        if (texts.isEmpty()) {
            throw Reason.PROTOCOL_ERROR.because("an UNSUBSCRIBE needs a filter");
        }
        short[] codes = new short[texts.size()];
        for (int i = 0; i < codes.length; i++) {
            Entry entry = entries.remove(texts.get(i));
            codes[i] = entry == null ? NO_SUBSCRIPTION_EXISTED : 0;
            if (entry != null) {
                stop(entry);
            }
        }
        return connection
                .session
                .save()
                .thenRun(() -> connection.send(
                        connection.packets.unsubAck(packet.variableHeader().messageId(), codes)));
    }

    private void stop(Entry entry) {
        retained.removeIf(one -> entry.interests.contains(one.interest));
        for (Feed.Interest interest : entry.interests) {
            Feed feed = interest.feed;
            feed.remove(interest);
            if (feed.interests.isEmpty()) {
                feed.close();
                feeds.remove(feed.hub.topic.name());
                connection.lease.add(-(long) Feed.PARTITION_BYTES * feed.hub.partitionCount());
            }
        }
        shared.removeAll(entry.shared);
        entry.shared.forEach(SharedFeed::close);
        heapBytes -= entry.heapBytes;
        connection.lease.add(-entry.heapBytes);
        worker.counters.subscriptions.decrement();
    }

    /** Returns whether a feed's messages must wait in the log, because older ones from elsewhere could otherwise follow them. */
    boolean holds(Feed feed) {
        return !retained.isEmpty()
                || (rerouted && !feed.isDraining() && feeds.values().stream().anyMatch(Feed::isDraining));
    }

    private void expireRoutes() {
        if (rerouted && connection.outbox.isEmpty() && feeds.values().stream().noneMatch(Feed::isBehind)) {
            for (Entry entry : entries.values()) {
                if (entry.routes.expire(worker.runtime.wallMs())) {
                    connection.session.touch();
                }
            }
        }
    }

    /** Starts the reads for which the outbox has room. */
    void read() {
        Outbox outbox = connection.outbox;
        while (!retained.isEmpty() && retained.peek().isFinished() && outbox.isEmpty()) {
            retained.remove();
            connection.session.touch();
        }
        if ((resting && outbox.isEmpty() == restedEmpty) || !outbox.wantsMore()) {
            return;
        }
        resting = false;
        if (retained.isEmpty()) {
            feeds.values().stream().filter(feed -> !holds(feed)).forEach(Feed::read);
            shared.forEach(SharedFeed::read);
        } else if (!subscribing && outbox.isEmpty()) {
            retained.peek().read();
        }
    }

    /** Receives the end of a read. */
    void onRead(boolean progress) {
        resting = !progress;
        restedEmpty = connection.outbox.isEmpty();
        connection.wake();
    }

    void onTick() {
        expireRoutes();
        if (resting) {
            resting = false;
            connection.wake();
        }
    }

    void close() {
        List.copyOf(entries.values()).forEach(this::stop);
        entries.clear();
        feeds.values().forEach(Feed::close);
    }
}
