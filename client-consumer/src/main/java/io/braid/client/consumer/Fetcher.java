package io.braid.client.consumer;

import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.braid.client.routing.TopicRoute;
import io.braid.protocol.MetadataVersionTag;
import io.braid.protocol.scan.RangeSet;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * Decides what the consumer fetches from which broker, and buffers the data until it is read. It does no I/O: time and
 * responses are passed in, and requests are returned. This class coordinates the following components:
 *
 * <ul>
 *   <li>{@link AssignedTopics}: the assigned partitions
 *   <li>{@link ReceivedChunks}: unread data and its memory
 *   <li>{@link FetchSessions}: the fetch session of each broker, and its requests
 *   <li>{@link FetchResponseHandler}: fetch responses
 *   <li>{@link Positions}: positions, and which need a lookup or a commit
 *   <li>{@link LookupResponseHandler}: offset lookup responses
 *   <li>{@link Scans} and {@link ScanFetches}: wide topics, which are read by shard instead of by partition
 *   <li>{@link Delays}: partitions that are backing off after an error
 *   <li>{@link ReadFailures}: errors to report to the application
 * </ul>
 *
 * <p>Not thread-safe; {@link SharedFetcher} provides the lock. The work is proportional to the partitions that have
 * data or state changes. Only a new assignment, a new routing table and the first request to a broker visit all
 * partitions.
 */
final class Fetcher {
    final FetchSessions sessions;
    final Positions positions;
    /** Handles the results of the lookups that were started with {@link Positions#takeUnsettled}. */
    final LookupResponseHandler lookups;

    final Scans scans;
    final ScanFetches scanFetches;
    final TopicIds ids;

    private final AssignedTopics assigned = new AssignedTopics();
    private final ReadFailures failures = new ReadFailures();
    private final ReceivedChunks received;
    private final Delays delays;
    private final FetchResponseHandler responses;
    private RoutingTable table = RoutingTable.EMPTY;

    /** Stands for the entire consumer in {@link ReadFailures}. */
    private final AssignedPartition placeholder = new AssignedPartition(new AssignedTopic(""), -1);

    /** Called when an assigned topic loses its route. */
    Runnable onVanished = () -> {};

    Fetcher(FetchSettings settings, int scanThreshold) {
        received = new ReceivedChunks(settings);
        sessions = new FetchSessions(settings, received);
        delays = new Delays(settings, sessions);
        positions = new Positions(settings, assigned, received, sessions, failures);
        lookups = new LookupResponseHandler(settings, positions, received, sessions, delays, failures);
        responses = new FetchResponseHandler(settings, assigned, received, sessions, positions, delays, failures);
        scans = new Scans(
                scanThreshold, assigned, positions, failures, new ScanRows(positions, received, sessions, this::route));
        scanFetches = new ScanFetches(settings, scans, received, sessions);
        ids = new TopicIds(assigned, scans);
    }

    /** Returns whether the fetch loop has work after a chunk was handed back. */
    boolean mayFetch(long nowNs) {
        return sessions.maySend(nowNs)
                || (!scans.topics().isEmpty() && (scanFetches.mayContinue() || positions.unsettled()));
    }

    // ---- assignment

    /** Returns the assignment, without topic ids. */
    PartitionSet assignment() {
        return assigned.set();
    }

    /**
     * Adds partitions to the assignment.
     *
     * @param held whether reading is suspended until {@link AssignedPartition#HELD_UNTIL_NOTIFIED} is cleared
     */
    void add(PartitionSet added, boolean held, long nowNs) {
        PartitionSet fresh = assigned.extend(added);
        int holds = held ? AssignedPartition.HELD_UNTIL_NOTIFIED : 0;
        for (PartitionSet.Topic named : added.topics()) {
            if (!named.id().equals(Uuid.ZERO_UUID)) {
                AssignedTopic topic = assigned.use(named.name());
                topic.pinned = true;
                assigned.identify(topic, named.id());
            }
        }
        for (String name : fresh.topicNames()) {
            AssignedTopic topic = assigned.use(name);
            TopicRoute route = topic.routeIn(table);
            if (route != null) {
                assigned.identify(topic, route.id());
            }
            RangeSet numbers = fresh.rangesOf(name);
            if (!scans.add(topic, numbers, holds, nowNs)) {
                numbers.stream().forEach(number -> {
                    AssignedPartition partition = assigned.add(topic, number);
                    partition.holds = holds;
                    route(partition, nowNs);
                    positions.begin(partition, nowNs);
                });
            }
        }
    }

    /** Removes partitions from the assignment and discards their fetched data. */
    void remove(PartitionSet removed, long nowNs) {
        for (AssignedPartition partition : assigned.reduce(removed)) {
            positions.end(partition, nowNs);
            if (partition.scanned == null) {
                assigned.remove(partition);
            } else {
                partition.scanned.removeRow(partition);
            }
        }
        scans.remove(removed);
        removed.topicNames().stream()
                .filter(name -> assigned.named(name) == null)
                .forEach(ids.delivered::remove);
    }

    /** See {@link AssignedTopics#find}. */
    List<AssignedPartition> find(PartitionSet set) {
        return assigned.find(set);
    }

    /** @throws IllegalStateException if the partition has no row */
    AssignedPartition get(TopicPartition name) {
        return assigned.get(name);
    }

    /**
     * Returns a partition's row, after taking the partition out of its scan.
     *
     * @throws IllegalStateException if the partition is not assigned
     */
    AssignedPartition detach(TopicPartition name, long nowNs) {
        Scan scan = scans.of(name);
        return scan == null ? get(name) : scans.rows.detach(scan, scan.topic.keyOf(name), nowNs);
    }

    /** Like {@link #detach}, for a partition whose position the application sets. */
    AssignedPartition detachToSeek(TopicPartition name, long nowNs) {
        AssignedPartition row = detach(name, nowNs);
        ids.onPositioned(name);
        return row;
    }

    /** Returns the scan of a partition that has no row, or else null. */
    private Scan scanWithoutRow(TopicPartition name) {
        Scan scan = scans.of(name);
        return scan == null || scan.topic.assigned.partitions.containsKey(scan.topic.keyOf(name)) ? null : scan;
    }

    /** Returns a partition's position, or -1 while it is being looked up. */
    long position(TopicPartition name, long nowNs) {
        ids.onPositioned(name);
        Scan scan = scanWithoutRow(name);
        if (scan == null) {
            return get(name).position;
        }
        long known = scan.topic.progress.position(scan.topic.keyOf(name));
        return known >= 0 ? known : detach(name, nowNs).position;
    }

    /** Returns a partition's lag, or -1 if it is unknown. A scan knows it only at the end of the shard. */
    long lag(TopicPartition name, long nowNs) {
        Scan scan = scans.of(name);
        ScanCursor cursor = scan == null ? null : scan.cursorOf(scan.topic.keyOf(name));
        if (cursor == null || !cursor.isCaughtUp()) {
            return positions.lag(detach(name, nowNs));
        }
        return scanWithoutRow(name) != null ? 0 : positions.lag(get(name));
    }

    /** Restarts all partitions from their committed offsets. */
    void restart(long nowNs) {
        scans.topics().forEach(scans::restart);
        find(assignment()).forEach(partition -> positions.restart(partition, nowNs));
    }

    /** Returns the name of the assigned topic with this id, or the empty string. */
    String name(Uuid id) {
        AssignedTopic topic = assigned.identified(id);
        return topic == null ? "" : topic.name;
    }

    /** Returns whether requests can identify all topics by id. */
    boolean hasIds() {
        return assigned.haveIds();
    }

    /** Sets or clears one of the {@code HELD_} bits that suspend reading. The partition is still fetched. */
    void hold(AssignedPartition partition, int reason, boolean held, long nowNs) {
        partition.holds = held ? partition.holds | reason : partition.holds & ~reason;
        if (held && reason == AssignedPartition.HELD_BY_RETRY) {
            positions.detach(partition);
        }
        received.offer(partition, false);
        sessions.place(partition, nowNs);
    }

    /** Sets or clears a {@code HELD_} bit for a set of partitions, and returns their rows. */
    List<AssignedPartition> hold(PartitionSet set, int reason, boolean held, long nowNs) {
        scans.hold(set, reason, held);
        List<AssignedPartition> rows = find(set);
        rows.forEach(row -> hold(row, reason, held, nowNs));
        return rows;
    }

    /** @throws IllegalStateException if the partition is not assigned */
    void resume(TopicPartition name, long nowNs) {
        if (scanWithoutRow(name) == null) {
            pause(get(name), false, nowNs);
        }
    }

    /**
     * Pauses or resumes a partition. A paused partition is neither fetched nor read, and its buffered data is discarded
     * to free memory.
     */
    void pause(AssignedPartition partition, boolean paused, long nowNs) {
        if (partition.paused == paused) {
            return;
        }
        partition.paused = paused;
        if (paused && partition.fetchOffset != AssignedPartition.NO_OFFSET) {
            Chunk taken = partition.taken;
            boolean read = taken != null && taken.current();
            positions.fetchAgain(
                    partition,
                    read ? taken.nextOffset : partition.position,
                    read ? taken.nextEpoch : partition.positionEpoch);
        }
        received.offer(partition, false);
        sessions.place(partition, nowNs);
    }

    /** Returns the paused partitions, without topic ids. */
    PartitionSet paused() {
        PartitionSet.Builder builder = PartitionSet.builder();
        find(assignment()).stream()
                .filter(partition -> partition.paused)
                .forEach(partition -> builder.add(partition.topic.name, Uuid.ZERO_UUID, partition.partition));
        return builder.build();
    }

    // ---- routing

    /** Applies a new routing table. */
    void onRouting(RoutingTable newer, long nowNs) {
        RoutingTable before = table;
        table = newer;
        ids.onVersion(newer.version());
        for (AssignedTopic topic : assigned.topics()) {
            if (topic.scanned instanceof ScannedPattern) {
                continue; // its rows also belong to their own topics
            }
            TopicRoute route = routeOf(topic);
            topic.vanished = route == null && (topic.vanished || topic.routeIn(before) != null);
            if (topic.vanished) {
                onVanished.run();
            }
            boolean another = route != null && !route.id().equals(topic.id) && !topic.id.equals(Uuid.ZERO_UUID);
            if (route != null && !route.id().equals(topic.id)) {
                assigned.identify(topic, route.id());
                sessions.restart();
            }
            if (another && topic.scanned != null) {
                scans.restart(topic.scanned);
            }
            for (AssignedPartition partition : topic.partitions.values()) {
                if (another) { // the topic was recreated, so the old offsets are invalid
                    partition.leaderEpoch = AssignedPartition.NO_EPOCH;
                    positions.restart(partition, nowNs);
                }
                route(partition, nowNs);
            }
        }
        scans.onRouting(newer, nowNs);
        sessions.onRouting(newer);
    }

    /** Returns null if there is none. A pattern learns of recreated topics from its scans, which can be ahead of the table. */
    private TopicRoute routeOf(AssignedTopic topic) {
        TopicRoute route = topic.routeIn(table);
        return route == null || scans.pattern() == null || scans.pattern().keys.identify(topic.name, route.id())
                ? route
                : null;
    }

    private void route(AssignedPartition partition, long nowNs) {
        TopicRoute route = routeOf(partition.topic);
        boolean known = route != null && partition.partition < route.partitionCount();
        int leader = known ? table.leader(route, partition.partition) : ShardTable.NONE;
        int epoch = known ? table.leaderEpoch(route, partition.partition) : AssignedPartition.NO_EPOCH;
        if (leader == partition.leader && epoch == partition.leaderEpoch) {
            return;
        }
        partition.leader = leader;
        partition.preferred = AssignedPartition.NO_BROKER;
        if (epoch != partition.leaderEpoch) {
            partition.leaderEpoch = epoch;
            FetchSessions.leave(partition);
            if (epoch >= 0) {
                positions.validate(partition);
            }
        }
        partition.delayed = false;
        sessions.place(partition, nowNs);
    }

    // ---- responses and time

    /**
     * Processes a fetch response.
     *
     * @param frame the memory that holds its records
     * @return whether the response indicates that the routing table is stale
     */
    boolean onResponse(FetchSession.Call call, FetchResponseData response, Frame frame, long nowNs) {
        MetadataVersionTag.of(response).ifPresent(ids::onVersion);
        return responses.onResponse(call, response, frame, nowNs);
    }

    /** Resumes work whose backoff has expired. Returns the nanoseconds until the next expiry. */
    long tick(long nowNs) {
        long nextNs = delays.tick(nowNs);
        return Math.max(1, Math.min(nextNs, sessions.remainingBackoffNs(nowNs)));
    }

    // ---- reading

    /**
     * Takes the oldest chunk of the partition that has waited longest, or returns null. The caller must hand the chunk
     * back with {@link #finish}.
     */
    Chunk take() {
        Chunk chunk = received.take();
        if (chunk != null) {
            ids.onDelivery(chunk.partition);
        }
        return chunk;
    }

    /** Hands back a chunk with an unreadable batch or record. Returns the same result as {@link #finish}. */
    boolean onUnreadable(Chunk chunk, UnreadableRecordException reason, long nowNs) {
        return stop(chunk, reason.offset(), chunk.partition.positionEpoch, reason, nowNs);
    }

    /** Hands back a chunk, and stops its partition at an offset until the application seeks. Returns the same result as {@link #finish}. */
    boolean stop(Chunk chunk, long offset, int leaderEpoch, RuntimeException reason, long nowNs) {
        AssignedPartition partition = chunk.partition;
        positions.detach(partition);
        boolean wanted = finish(chunk, offset, leaderEpoch, true, false, nowNs);
        if (wanted) {
            positions.fetchAgain(partition, partition.position, partition.positionEpoch);
            positions.fail(partition, reason, nowNs);
        }
        return wanted;
    }

    /**
     * Hands back a chunk after some of it has been read.
     *
     * @param nextOffset the offset after the last record read
     * @param done whether the chunk is exhausted
     * @param first whether the remainder is read before other partitions
     * @return whether the records that were read are still valid; if not, they must not be delivered
     */
    boolean finish(Chunk chunk, long nextOffset, int leaderEpoch, boolean done, boolean first, long nowNs) {
        boolean wanted = chunk.current();
        if (wanted) {
            positions.advance(chunk.partition, nextOffset, leaderEpoch);
        }
        received.giveBack(chunk, wanted && !done, first);
        if (!chunk.partition.attached) {
            sessions.place(chunk.partition, nowNs);
        }
        ScanRows.retire(chunk.partition);
        return wanted;
    }

    /** Hands back a chunk after a failure that its data did not cause. The unread records are fetched again. */
    void readAgain(Chunk chunk, long nextOffset, long nowNs) {
        AssignedPartition partition = chunk.partition;
        positions.detach(partition);
        if (finish(chunk, nextOffset, partition.positionEpoch, true, false, nowNs)) {
            positions.fetchAgain(partition, partition.position, partition.positionEpoch);
            sessions.place(partition, nowNs);
        }
    }

    // ---- failures

    /** Queues an error for an unusable topic, to be reported once. Returns whether the topic is assigned. */
    boolean onUnusableTopic(String name, RuntimeException reason) {
        AssignedTopic topic = assigned.named(name);
        if (topic != null && topic.scanned != null) {
            scans.report(topic.scanned, reason);
        } else if (topic != null) {
            failures.put(topic.partitions.values().iterator().next(), reason);
        }
        return topic != null;
    }

    /** Queues an error that outlasts the assignment, to be reported once. */
    void report(RuntimeException reason) {
        failures.put(placeholder, reason);
    }

    List<String> vanishedTopics() {
        return assigned.topics().stream()
                .filter(topic -> topic.vanished)
                .map(topic -> topic.name)
                .toList();
    }

    /** See {@link ReadFailures#next}. */
    RuntimeException failure() {
        return failures.next();
    }

    /** See {@link ReadFailures#take}. */
    RuntimeException takeFailure() {
        return failures.take();
    }

    // ---- statistics

    /** Returns the total number of partitions visited to build requests and process responses. */
    long touched() {
        return sessions.touched;
    }

    /** Returns the number of rows and progress entries. */
    long trackedPartitions() {
        return scans.pattern() != null
                ? scans.pattern().keys.size()
                : scans.progressEntries()
                        + assigned.topics().stream()
                                .mapToLong(topic -> topic.partitions.size())
                                .sum();
    }

    /** See {@link ReceivedChunks#retainedBytes}. */
    long retainedBytes() {
        return received.retainedBytes();
    }

    /** See {@link ReceivedChunks#bufferedBytes}. */
    long bufferedBytes() {
        return received.bufferedBytes();
    }

    /** Releases all memory, except for chunks that are being read. */
    void close(long nowNs) {
        remove(assignment(), nowNs);
    }
}
