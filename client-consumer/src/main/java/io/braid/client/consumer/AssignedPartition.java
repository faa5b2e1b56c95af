package io.braid.client.consumer;

import io.braid.protocol.fetch.FetchTarget;
import java.util.ArrayDeque;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** The consumer's state for one assigned partition, about 200 bytes. Guarded by the {@link Fetcher}'s lock. */
final class AssignedPartition implements FetchTarget {
    static final int NO_BROKER = -1;
    static final int NO_EPOCH = -1;
    static final long NO_OFFSET = -1;

    /** Reading is suspended because the group is revoking the partition. */
    static final int HELD_BY_GROUP = 1;

    /** Reading is suspended until a failed record is redelivered after its backoff. */
    static final int HELD_BY_RETRY = 2;

    /** Reading is suspended until the application has been notified of the assignment. */
    static final int HELD_UNTIL_NOTIFIED = 4;

    /** The progress in determining the partition's position. */
    enum Stage {
        /** The committed offset must be fetched. */
        NEEDS_COMMITTED,
        /** An offset must be looked up according to {@link #reset}. */
        NEEDS_OFFSET,
        /** The leader has changed, so the position must be checked for truncation. */
        NEEDS_VALIDATION,
        /** The partition can be fetched. */
        READY,
        /** The partition is stopped until the application seeks. */
        FAILED
    }

    final AssignedTopic topic;
    final int partition;
    final TopicPartition name;

    Stage stage = Stage.NEEDS_COMMITTED;
    boolean lookupInFlight; // the lookup for the current stage is in flight
    int lookups; // number of lookups so far; only the latest response counts
    OffsetReset reset; // the policy for NEEDS_OFFSET
    int generation; // incremented when previously fetched data becomes obsolete

    // The consumed position.
    long position = NO_OFFSET;
    int positionEpoch = NO_EPOCH;
    boolean onlyReset; // the application has neither consumed nor chosen an offset since the last reset

    // The fetch position, at or ahead of the consumed position.
    long fetchOffset = NO_OFFSET;
    int fetchEpoch = NO_EPOCH;
    final ArrayDeque<Chunk> chunks = new ArrayDeque<>(1);
    int bufferedBytes; // includes the chunk being read
    int holdingIndex = -1; // among the partitions with queued chunks
    boolean queued; // in the queue of readable partitions
    Chunk taken; // the chunk being read, or null

    // Set by the application or the group.
    boolean paused;
    volatile int holds; // HELD_ bits that suspend reading; handlers check them between records

    // Reported by brokers.
    long highWatermark = NO_OFFSET;
    long lastStableOffset = NO_OFFSET;
    int leader = NO_BROKER;
    int leaderEpoch = NO_EPOCH;
    int preferred = NO_BROKER;
    long preferredUntilNs;
    boolean delayed; // backing off until notBeforeNs
    long notBeforeNs;
    int failures; // consecutive failures

    // Fetch session membership.
    FetchSession session; // the session that fetches it, or null
    FetchSession listedIn; // the session that contains it on the broker's side
    int memberIndex;
    long joinedSerial = Long.MAX_VALUE; // serial of the first request that listed it; earlier responses do not apply

    // Scans; see ScannedTopic.
    ScannedTopic scanned; // null unless the partition belongs to a scan
    int key; // its number in the scanned topic
    boolean attached; // the scan delivers its batches
    long scannedTo = NO_OFFSET; // the offset after its last batch that the scan has passed

    AssignedPartition(AssignedTopic topic, int partition) {
        this.topic = topic;
        this.partition = partition;
        this.key = partition;
        this.name = new TopicPartition(topic.name, partition);
    }

    @Override
    public Uuid topicId() {
        return topic.id;
    }

    @Override
    public String topic() {
        return topic.name;
    }

    @Override
    public int partition() {
        return partition;
    }

    /** Returns the broker to fetch from. */
    int broker() {
        return preferred != NO_BROKER ? preferred : leader;
    }

    @Override
    public String toString() {
        return name + "@" + position + " " + stage;
    }
}
