package io.braid.client.consumer;

import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.braid.client.routing.TopicRoute;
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
 *   <li>{@link Delays}: partitions that are backing off after an error
 *   <li>{@link ReadFailures}: errors to report to the application
 * </ul>
 *
 * <p>Not thread-safe; {@link SharedFetcher} provides the lock. The work is proportional to the partitions that have
 * data or state changes. Only a new assignment, a new routing table and the first request to a broker visit all
 * partitions.
 */
final class Fetcher {
    private final AssignedTopics assigned = new AssignedTopics();
    private final ReadFailures failures = new ReadFailures();
    private final ReceivedChunks received;
    private final FetchSessions sessions;
    private final Delays delays;
    private final Positions positions;
    private final LookupResponseHandler lookups;
    private final FetchResponseHandler responses;
    private RoutingTable table = RoutingTable.EMPTY;

    Fetcher(FetchSettings settings) {
        received = new ReceivedChunks(settings);
        sessions = new FetchSessions(settings, received);
        delays = new Delays(settings, sessions);
        positions = new Positions(settings, assigned, received, sessions, failures);
        lookups = new LookupResponseHandler(settings, positions, received, sessions, delays, failures);
        responses = new FetchResponseHandler(settings, assigned, received, sessions, positions, delays, failures);
    }

    FetchSessions sessions() {
        return sessions;
    }

    Positions positions() {
        return positions;
    }

    /** Returns the handler for the results of lookups started with {@link Positions#takeUnsettled}. */
    LookupResponseHandler lookups() {
        return lookups;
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
        assigned.extend(added).forEachRange((key, from, to) -> {
            AssignedTopic topic = assigned.use(key.name());
            table.topic(topic.name).ifPresent(route -> assigned.identify(topic, route.id()));
            for (int number = from; number < to; number++) {
                AssignedPartition partition = assigned.add(topic, number);
                partition.holds = held ? AssignedPartition.HELD_UNTIL_NOTIFIED : 0;
                route(partition, nowNs);
                positions.begin(partition, nowNs);
            }
        });
    }

    /** Removes partitions from the assignment and discards their fetched data. */
    void remove(PartitionSet removed, long nowNs) {
        for (AssignedPartition partition : assigned.reduce(removed)) {
            positions.end(partition, nowNs);
            assigned.remove(partition);
        }
    }

    /** Like {@link #remove(PartitionSet, long)}, but skips partitions that have since been removed and reassigned. */
    void remove(List<AssignedPartition> partitions, long nowNs) {
        PartitionSet.Builder still = PartitionSet.builder();
        for (AssignedPartition partition : partitions) {
            if (assigned.contains(partition)) {
                still.add(partition.topic.name, Uuid.ZERO_UUID, partition.partition);
            }
        }
        remove(still.build(), nowNs);
    }

    /** Returns the partitions in {@code set} that are assigned. */
    List<AssignedPartition> find(PartitionSet set) {
        return assigned.find(set);
    }

    /** @throws IllegalStateException if the partition is not assigned */
    AssignedPartition get(TopicPartition name) {
        return assigned.get(name);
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
        received.offer(partition, false);
        sessions.place(partition, nowNs);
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
        table = newer;
        for (AssignedTopic topic : assigned.topics()) {
            TopicRoute route = newer.topic(topic.name).orElse(null);
            boolean another = route != null && !route.id().equals(topic.id) && !topic.id.equals(Uuid.ZERO_UUID);
            if (route != null && !route.id().equals(topic.id)) {
                assigned.identify(topic, route.id());
                sessions.restart();
            }
            for (AssignedPartition partition : topic.partitions.values()) {
                if (another) { // the topic was recreated, so the old offsets are invalid
                    partition.leaderEpoch = AssignedPartition.NO_EPOCH;
                    positions.beginByReset(partition, nowNs);
                }
                route(partition, nowNs);
            }
        }
        sessions.onRouting(newer);
    }

    private void route(AssignedPartition partition, long nowNs) {
        TopicRoute route = table.topic(partition.topic.name).orElse(null);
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
        return received.take();
    }

    /** Hands back a chunk with an unreadable batch or record. Returns the same result as {@link #finish}. */
    boolean onUnreadable(Chunk chunk, UnreadableRecordException reason, long nowNs) {
        boolean wanted = finish(chunk, reason.offset(), chunk.partition.positionEpoch, true, false, nowNs);
        stop(chunk, reason, nowNs);
        return wanted;
    }

    /** Stops the chunk's partition until the application seeks. Does nothing if the chunk is obsolete. */
    void stop(Chunk chunk, RuntimeException reason, long nowNs) {
        AssignedPartition partition = chunk.partition;
        if (chunk.current()) {
            positions.fetchAgain(partition, partition.position, partition.positionEpoch);
            positions.fail(partition, reason, nowNs);
        }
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
        sessions.place(chunk.partition, nowNs);
        return wanted;
    }

    /** Hands back a chunk after a failure that its data did not cause. The unread records are fetched again. */
    void readAgain(Chunk chunk, long nextOffset, long nowNs) {
        AssignedPartition partition = chunk.partition;
        if (finish(chunk, nextOffset, partition.positionEpoch, true, false, nowNs)) {
            positions.fetchAgain(partition, partition.position, partition.positionEpoch);
            sessions.place(partition, nowNs);
        }
    }

    // ---- failures

    /** Queues an error for an unusable topic, to be reported once. Returns whether the topic is assigned. */
    boolean onUnusableTopic(String name, RuntimeException reason) {
        AssignedTopic topic = assigned.named(name);
        if (topic != null) {
            failures.put(topic.partitions.values().iterator().next(), reason);
        }
        return topic != null;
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
        return sessions.named() + responses.touched();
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
