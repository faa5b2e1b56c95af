package io.braid.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.config.QueueOrdering;
import io.braid.broker.config.QueueSettings;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueDelivery;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Checks a share group's deliveries, acknowledgments and dead letters against the committed logs.
 */
final class QueueOracle {
    static final String FINISHED = "the acknowledgment or dead letter of ";
    static final String NEVER_UNDONE = "a confirmed acknowledgment is never undone";
    static final String ORDERED = "a queue keeps the order of each key";
    static final String NEVER_EARLY = "a queue delivers nothing early";
    static final String DEAD_LETTERED_ONCE = "each dead letter is stored once";
    static final String INTACT = "a queue delivers only visible, committed records";

    /**
     * A request to a shard's leader.
     *
     * @param leaderEpoch the partition's epoch, which is comparable across moves
     * @param step the simulation step in which the request started, or in which its result became known
     * @param clockMs the leader's clock when the request started
     */
    record Call(int shardId, int leaderEpoch, long step, long clockMs) {}

    private record BatchId(long producerId, int sequence) {
        static BatchId of(ByteBuffer batch) {
            return new BatchId(BatchHeader.producerId(batch, 0), BatchHeader.baseSequence(batch, 0));
        }
    }

    private final SimCluster cluster;
    private final QueueSettings settings;
    private final QueuedRecords records;
    /** By shard: the latest time on any leader's clock. A record stays due if the next leader's clock is behind. */
    private final Map<Integer, Long> leaderClocksMs = new HashMap<>();
    /** By shard: the number of records that redrives have confirmed. */
    private final Map<Integer, Long> redriven = new HashMap<>();

    private final Map<BatchId, List<QueuedRecord>> sentDeadLetters = new HashMap<>();

    QueueOracle(SimCluster cluster, QueueSettings settings, QueuedRecords records) {
        this.cluster = cluster;
        this.settings = settings;
        this.records = records;
    }

    void onLeaderClock(int shardId, long nowMs) {
        leaderClocksMs.merge(shardId, nowMs, Math::max);
    }

    void onMoved(int fromShardId, int toShardId) {
        onLeaderClock(toShardId, leaderClocksMs.getOrDefault(fromShardId, 0L));
    }

    void onCommitted(int shardId, LogEntry entry) {
        if (entry.isBatch()) {
            cluster.oracle.moves().atHome(entry).ifPresent(batch -> onWritten(shardId, batch, entry.topicPartition()));
        }
    }

    private void onWritten(int shardId, LogEntry entry, Partition copy) {
        String topic = cluster.oracle.topic(entry.topicPartition().topicId()).name();
        records.onCommitted(shardId, topic, entry, copy);
        if (topic.equals(QueueWorkload.DEAD_LETTER_TOPIC)) {
            for (QueuedRecord record : sentDeadLetters.getOrDefault(BatchId.of(entry.payload()), List.of())) {
                record.returns = record.redrives;
                if (++record.deadLetters > record.redrives + 1) {
                    throw Oracle.violation(DEAD_LETTERED_ONCE, "%s has another dead letter in %s", record, entry);
                }
            }
        }
    }

    void onDelivery(Call fetch, Partition partition, QueueDelivery.Delivery delivery) {
        if (isLost(fetch.shardId())) {
            return;
        }
        if (delivery.error() == Errors.KAFKA_STORAGE_ERROR) {
            throw Oracle.violation("nothing throws", "%s: %s", partition, delivery.message());
        }
        NavigableMap<Long, QueuedRecord> queue = records.of(partition);
        Iterator<Record> sent = parse(delivery.records()).iterator();
        for (AcquiredRange range : delivery.acquired()) {
            cluster.trace.log("queue %s: delivers %s for %s", partition, range, fetch);
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                QueuedRecord record = queue.get(offset);
                if (record == null
                        || !records.isVisible(record)
                        || !record.stored.value().equals(valueAt(sent, offset))) {
                    throw Oracle.violation(INTACT, "%s delivered offset %d, which holds %s", partition, offset, record);
                }
                if (!record.required) {
                    queue.tailMap(offset).values().forEach(later -> later.required = true);
                }
                record.returns = record.redrives;
                checkDue(fetch, record);
                if (record.redrives == 0) {
                    checkUnfinished(fetch, record);
                    passPredecessors(fetch, record);
                }
            }
        }
    }

    private static List<Record> parse(FetchedRecords fetched) {
        List<Record> parsed = new ArrayList<>();
        for (FetchedRecords.Part part : fetched.parts()) {
            for (RecordBatch batch : MemoryRecords.readableRecords(
                            ((FetchedRecords.Bytes) part).buffer().nioBuffer())
                    .batches()) {
                batch.ensureValid();
                batch.forEach(parsed::add);
            }
        }
        return parsed;
    }

    /** Only moves forward, like a client. Returns null if the offset does not follow. */
    private static ByteBuffer valueAt(Iterator<Record> sent, long offset) {
        while (sent.hasNext()) {
            Record next = sent.next();
            if (next.offset() == offset) {
                return next.value();
            }
        }
        return null;
    }

    private void checkUnfinished(Call fetch, QueuedRecord record) {
        if (follows(fetch, record.confirmed)) {
            throw Oracle.violation(
                    NEVER_UNDONE, "%s was finished by %s, and delivered by %s", record, record.confirmed, fetch);
        }
        if (follows(fetch, record.passed)) {
            throw Oracle.violation(ORDERED, "%s was passed by %s, and delivered by %s", record, record.passed, fetch);
        }
        if (record.confirmed != null && fetch.step() > record.confirmed.step()) {
            cluster.tally.count("finished records delivered by a deposed leader");
        }
    }

    private void checkDue(Call fetch, QueuedRecord record) {
        boolean waived =
                record.redrives > 0 && record.dueMs() == Long.MAX_VALUE; // a redrive delivers a malformed delay

        long dueMs = Math.max(
                settings.delays() && !waived ? record.dueMs() : 0,
                record.redrives == 0 && follows(fetch, record.released)
                        ? record.released.clockMs() + settings.backoff().initialMs()
                        : 0);
        long earlyMs = dueMs - leaderClocksMs.get(fetch.shardId());
        if (earlyMs > 0) {
            throw Oracle.violation(NEVER_EARLY, "%s was delivered %d ms early by %s", record, earlyMs, fetch);
        }
    }

    private void passPredecessors(Call fetch, QueuedRecord record) {
        for (QueuedRecord earlier = record.predecessor;
                earlier != null && earlier.passed == null;
                earlier = earlier.predecessor) {
            // Another replica may not have compacted the record yet.
            if (!records.mayBeDeleted(earlier)) {
                earlier.passed = completed(fetch);
                earlier.mustFail = earlier.accepts == 0;
            }
        }
    }

    /** Called when a leader receives acknowledgments. Returns the callback for their result. */
    Consumer<Errors> onAcknowledge(Call call, Partition partition, List<Acknowledgement> acknowledgements) {
        Map<QueuedRecord, Acknowledgement.Type> outcomes = new LinkedHashMap<>();
        for (Acknowledgement one : acknowledgements) {
            for (QueuedRecord record : records.of(partition)
                    .subMap(one.firstOffset(), one.lastOffset() + 1)
                    .values()) {
                outcomes.put(record, one.type());
                record.accepts += one.type() == Acknowledgement.Type.ACCEPT ? 1 : 0;
            }
        }
        return error -> {
            cluster.trace.log("queue %s: %s for %s in %s", partition, error, acknowledgements, call);
            outcomes.forEach((record, type) -> onAcknowledged(completed(call), record, type, error));
        };
    }

    private static void onAcknowledged(Call call, QueuedRecord record, Acknowledgement.Type type, Errors error) {
        boolean accept = type == Acknowledgement.Type.ACCEPT;
        if (error != Errors.NONE) {
            record.accepts -= accept && error == Errors.INVALID_RECORD_STATE ? 1 : 0;
        } else if (type == Acknowledgement.Type.RELEASE) {
            record.released = call;
        } else if (record.confirmed == null && (accept || type == Acknowledgement.Type.REJECT)) {
            record.confirmed = call;
        }
    }

    /** Identifies the records of a batch of dead letters with the sender's metadata, because topic names are reused. */
    void onDeadLettersSent(ClusterImage beforeRead, ClusterImage afterRead, ByteBuffer batch) {
        // A view resolves its topics during the read, and any other queue before it.
        ClusterImage image = records.isView() ? afterRead : beforeRead;
        List<QueuedRecord> failed = new ArrayList<>();
        for (Record letter : MemoryRecords.readableRecords(batch.duplicate()).records()) {
            Headers headers = new RecordHeaders(letter.headers());
            Optional<Partition> source = image.topic(context(headers, "topic"))
                    .map(topic -> new Partition(topic.id(), Integer.parseInt(context(headers, "partition"))));
            if (source.isEmpty() || isLost(cluster.oracle.shardIdOf(source.get()))) {
                return;
            }
            QueuedRecord record = records.of(source.get()).get(Long.parseLong(context(headers, "offset")));
            if (record == null
                    || !records.isVisible(record)
                    || (letter.hasValue() && !letter.value().equals(record.stored.value()))) {
                throw Oracle.violation(INTACT, "a dead letter of %s does not match %s", source.get(), record);
            }
            failed.add(record);
        }
        List<QueuedRecord> before = sentDeadLetters.putIfAbsent(BatchId.of(batch), failed);
        if (before != null) {
            cluster.tally.count("dead letters resent");
            if (!before.equals(failed)) {
                throw Oracle.violation(DEAD_LETTERED_ONCE, "%s were resent as %s", before, failed);
            }
        }
    }

    private static String context(Headers headers, String name) {
        return new String(headers.lastHeader("__dlq.errors." + name).value(), UTF_8);
    }

    /** Called when a leader receives a redrive. Returns the callback for the number of records that it confirms. */
    Consumer<Long> onRedrive(int shardId) {
        cluster.trace.log("shard %d: redrive", shardId);
        records.servedBy(shardId).forEach(record -> record.redrives = record.deadLetters);
        return count -> redriven.merge(shardId, count, Long::sum);
    }

    List<String> missing() {
        return cluster.oracle.newestImage().shards().stream()
                .map(ShardImage::id)
                .filter(id -> !isLost(id))
                .flatMap(id -> firstMissing(id).stream())
                .toList();
    }

    private Optional<String> firstMissing(int shardId) {

        for (QueuedRecord record : records.inShard(shardId).values()) {
            if (records.mayBlock(record)) {
                return Optional.empty();
            }
            boolean finished = record.deadLetters > 0 || (record.accepts > 0 && !record.mustFail);
            if (!finished && record.required && records.isVisible(record) && !records.mayBeDeleted(record)) {
                return Optional.of(
                        record.accepts > 0
                                ? "the dead letter of " + record + ", because " + ORDERED
                                : FINISHED + record);
            }
        }
        long returns = records.servedBy(shardId)
                .mapToLong(record ->
                        record.redrives > record.returns && (records.mayBeDeleted(record) || records.mayBlock(record))
                                ? record.redrives
                                : record.returns)
                .sum();
        return returns < redriven.getOrDefault(shardId, 0L)
                ? Optional.of("the redriven records of shard " + shardId)
                : Optional.empty();
    }

    /** Returns whether a fetch must observe a result. Only an unordered queue can still deliver on a deposed leader. */
    private boolean follows(Call fetch, Call result) {
        return result != null
                && fetch.step() > result.step()
                && (records.ordering() != QueueOrdering.NONE || fetch.leaderEpoch() >= result.leaderEpoch());
    }

    private Call completed(Call call) {
        return new Call(call.shardId(), call.leaderEpoch(), cluster.timeline.steps(), call.clockMs());
    }

    /** Returns whether an unclean election lost entries of a shard or of the dead-letter topic. */
    private boolean isLost(int shardId) {
        TopicImage deadLetters = cluster.oracle
                .newestImage()
                .topic(QueueWorkload.DEAD_LETTER_TOPIC)
                .orElseThrow();
        return cluster.oracle.shard(shardId).lost()
                || cluster.oracle.shard(deadLetters.shardOf(0)).lost();
    }
}
