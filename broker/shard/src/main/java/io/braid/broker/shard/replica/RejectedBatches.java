package io.braid.broker.shard.replica;

import io.braid.log.table.ProducerTable;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Decides which batch may be the first one that a partition accepts from a producer that it does not know.
 *
 * <p>Sequence 0 always may. Any other sequence is ambiguous. The producer may be continuing after its state expired or its topic was re-created. Or an
 * earlier batch may have failed where this shard cannot see it: before the broker knew the topic, on another broker or in a gateway. Accepting the later
 * batch would then make the earlier one out of order permanently (KAFKA-15591).
 *
 * <p>Only the producer knows which case applies, so the leader <em>probes</em> it by rejecting the batch with a retriable error. Producers retry in
 * sequence order, so if the same batch is the next to arrive, no earlier one is outstanding. Forgetting a probe is safe: the leader probes again.
 *
 * <p>Owned by the shard thread.
 */
final class RejectedBatches {
    /** An entry lives for one to two of these periods; by default, clients give up on a batch after two minutes. */
    static final long GENERATION_MS = 60_000;

    /**
     * Clients retry a request to an unresponsive leader after 30 s. For this long, a new leader accepts only sequence 0
     * from an unknown producer.
     */
    static final long AFTER_CHANGE_OF_LEADER_MS = 35_000;

    /**
     * The maximum number of entries per generation. Evicting entries to make room could starve every producer, so
     * further batches are rejected without being recorded.
     */
    static final int MAX_ENTRIES = 10_000;

    private static final long NOT_PROBED = -1;

    /** The decision on a batch of an unknown producer. */
    enum Admission {
        ACCEPT,
        /** The producer must retry, starting with its oldest unacknowledged batch. */
        RETRY,
        /** This shard rejected an earlier batch, which has not been retried yet. */
        OUT_OF_ORDER
    }

    private record Key(Uuid topicId, int partition, long producerId) implements Comparable<Key> {
        private static final Comparator<Key> ORDER = Comparator.comparingLong(Key::producerId)
                .thenComparingInt(Key::partition)
                .thenComparing(Key::topicId);

        /** Lets hash maps search colliding keys in logarithmic time. */
        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /** The earliest rejected batch of a producer, and the round in which it was probed. */
    private record Rejected(short epoch, int sequence, long probeRound) {
        static Rejected of(PartitionAppend append, long probeRound) {
            int at = append.batch().position();
            return new Rejected(
                    BatchHeader.producerEpoch(append.batch(), at),
                    BatchHeader.baseSequence(append.batch(), at),
                    probeRound);
        }

        /** Returns false if {@code other} is null. */
        boolean isAfter(Rejected other) {
            return other != null && epoch == other.epoch && SequenceCheck.isShortlyAfter(sequence, other.sequence);
        }
    }

    private Map<Key, Rejected> recent = new HashMap<>();
    private Map<Key, Rejected> older = new HashMap<>();
    private long olderSinceMs;
    private long probeRound;
    private boolean leaderChanged;
    private long leaderChangedMs;

    /** Records a batch that was rejected with a retriable error; {@code row} is its partition's row, or -1. */
    void add(PartitionAppend append, int row, ProducerTable producers) {
        Key key = key(append);
        if (key.producerId() < 0
                || CommandId.isCommand(key.producerId())
                || (row >= 0 && producers.find(row, key.producerId()) >= 0)) {
            return;
        }
        Rejected batch = Rejected.of(append, NOT_PROBED);
        if (!batch.isAfter(find(key))) {
            put(key, batch);
        }
    }

    /** Decides on a batch of a producer that the partition does not know. */
    Admission admit(PartitionAppend append) {
        Key key = key(append);
        Rejected batch = Rejected.of(append, probeRound);
        Rejected earliest = find(key);
        if (batch.isAfter(earliest)) {
            return earliest.probeRound() == NOT_PROBED ? Admission.OUT_OF_ORDER : Admission.RETRY;
        }
        remove(key);
        if (batch.sequence() == 0 || batch.equals(earliest)) {
            return Admission.ACCEPT;
        }
        if (!leaderChanged) {
            put(key, batch);
        }
        return Admission.RETRY;
    }

    /** Invalidates all probes: retries may have failed without reaching this replica. */
    void invalidateProbes() {
        probeRound++;
    }

    /** Called when this replica replaces another leader, or an earlier incarnation of itself. */
    void onChangeOfLeader(long nowMs) {
        invalidateProbes();
        leaderChanged = true;
        leaderChangedMs = nowMs;
    }

    /** Expires entries, also after the clock has been set back. */
    void tick(long nowMs) {
        if (leaderChanged && Math.abs(nowMs - leaderChangedMs) >= AFTER_CHANGE_OF_LEADER_MS) {
            leaderChanged = false;
        }
        if (Math.abs(nowMs - olderSinceMs) >= GENERATION_MS) {
            olderSinceMs = nowMs;
            older = recent;
            recent = new HashMap<>();
        }
    }

    private static Key key(PartitionAppend append) {
        long producerId = BatchHeader.producerId(append.batch(), append.batch().position());
        return new Key(append.topicId(), append.partition(), producerId);
    }

    private Rejected find(Key key) {
        Rejected found = recent.get(key);
        return found == null ? older.get(key) : found;
    }

    private void put(Key key, Rejected batch) {
        remove(key);
        if (recent.size() < MAX_ENTRIES) {
            recent.put(key, batch);
        }
    }

    private void remove(Key key) {
        recent.remove(key);
        older.remove(key);
    }
}
