package io.braid.simulation;

import io.braid.broker.mirror.source.CopyFault;
import io.braid.image.Promotion;
import io.braid.image.TopicImage;
import io.braid.log.entry.EntryType;
import io.braid.log.table.CopyNote;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Compares the committed log of one mirrored partition with the history of its source. */
final class CopyOracle {
    private static final String EXACT = "a copy equals its source";
    private static final String STOPS = "a diverged partition stops";
    private static final String PROMOTION = "a promotion loses nothing";

    /** A lower stored time marks a first copy, which must skip deleted records under any leader. */
    private static final long FIRST_REAL_MS = (1L << 30) * 1000;

    private final SimCluster cluster;
    private final SimSource source;
    private final Partition partition;
    private final String name;

    /** The original of the newest copied batch, or null. */
    private SourceBatch last;

    /** Whether the copy ends with that batch, and the batch has records. */
    private boolean endsWithRecords;

    private long end;
    private boolean hasOwnBatches;
    private boolean stopped;

    /** The latest time that a copied batch has stored, or 0. */
    private long syncedMs;

    /** Whether a source without topic ids was replaced in a way that no client can detect. */
    private boolean unchecked;

    CopyOracle(SimCluster cluster, SimSource source, Partition partition) {
        this.cluster = cluster;
        this.source = source;
        this.partition = partition;
        this.name = cluster.oracle.topic(partition.topicId()).name();
    }

    private ShardOracle shard() {
        return cluster.oracle.shardOf(partition);
    }

    /** Returns the offset after the last copied batch. */
    long end() {
        return end;
    }

    void onCommitted(LogEntry entry) {
        boolean promoted = cluster.oracle
                .newestImage()
                .topic(partition.topicId())
                .filter(topic -> !topic.isMirrored())
                .isPresent();
        if (entry.isCopy() && (promoted || hasOwnBatches || stopped)) {
            throw Oracle.violation(stopped ? STOPS : PROMOTION, "%s was copied after the copy had ended", entry);
        } else if (entry.isCopy()) {
            onCopy(entry);
        } else if (entry.isBatch()) {
            hasOwnBatches = true;
            if (!promoted && !BatchHeader.isControl(entry.payload(), 0)) {
                throw Oracle.violation(EXACT, "%s was written to a mirrored topic", entry);
            }
        } else if (entry.is(EntryType.COPY_NOTE) && CopyNote.fault(entry.note()) != 0) {
            onFault(CopyFault.of(CopyNote.fault(entry.note())));
        }
    }

    private void onCopy(LogEntry entry) {
        ByteBuffer bytes = entry.payload();
        if (BatchHeader.leaderEpoch(bytes, 0) != entry.leaderEpoch()) {
            throw Oracle.violation(EXACT, "%s has a leader epoch of the source", entry);
        }
        boolean marksGap = BatchHeader.count(bytes, 0) == 0 && BatchHeader.producerId(bytes, 0) < 0;
        if (!marksGap) {
            SourceBatch original = source.original(bytes)
                    .filter(batch -> batch.hadForm(bytes))
                    .orElseThrow(() -> Oracle.violation(EXACT, "the source never had %s", entry));
            checkFollows(original);
            last = original;
        }
        endsWithRecords = BatchHeader.count(bytes, 0) > 0;
        cluster.tally.count(
                marksGap ? "trailing gaps copied" : endsWithRecords ? "batches copied" : "empty batches copied");
        end = entry.lastOffset() + 1;
        syncedMs = Math.max(syncedMs, CopyNote.syncedMs(entry.note()));
    }

    /** Checks that the source has removed every batch between the previous copy and this one. */
    private void checkFollows(SourceBatch next) {
        long logStart = next.log().logStart();
        SourceBatch before = next.previous();
        for (; before != null && before != last; before = before.previous()) {
            if (!before.removed() && before.nextOffset() > logStart && !mayMissRecreation(next.log())) {
                throw Oracle.violation(
                        before.offset() < end ? STOPS : EXACT, "%s: %s was copied without %s", partition, next, before);
            }
        }
        if (before != last && logStart < end && !mayMissRecreation(next.log())) {
            throw Oracle.violation(STOPS, "%s: %s was copied after %s of another history", partition, next, last);
        }
    }

    /** Without topic ids, only the last batch can show that a topic was recreated, and only while both sides have it. */
    private boolean mayMissRecreation(SourceLog log) {
        if (!source.recent() && source.damaged(name) && (last == null || last.log() != log)) {
            unchecked |= !endsWithRecords
                    || shard().logStart(partition) >= end
                    || log.logStart() >= end
                    || log.compactedEnd() >= end;
        }
        return unchecked;
    }

    private void onFault(CopyFault fault) {
        stopped = true;
        cluster.tally.count("copies stopped as " + fault.label());
        boolean overtaken = fault == CopyFault.OVERTAKEN
                && (syncedMs == 0 || syncedMs >= FIRST_REAL_MS)
                && source.log(name, partition.index())
                        .filter(log -> log.logStart() > end)
                        .isPresent();
        if (!overtaken && !source.damaged(name)) {
            throw Oracle.violation(EXACT, "%s stopped at offset %d as %s without a cause", partition, end, fault);
        }
    }

    /**
     * Called when the partition becomes writable.
     *
     * @param sourceEnd the offset up to which the promotion must have copied the source
     */
    void onPromoted(Promotion promotion, long sourceEnd) {
        if (shard().lost()) {
            return;
        }
        if (cluster.oracle.transactions().hasOpenCopies(partition)) {
            throw Oracle.violation(PROMOTION, "%s became writable with an open transaction of the source", partition);
        }
        if (hasOwnBatches) {
            cluster.tally.count("promotions that aborted transactions");
        }
        boolean complete = !hasOwnBatches && (end >= sourceEnd || source.damaged(name));
        if (!complete && (!promotion.forced() || promotion.report().isEmpty())) {
            throw Oracle.violation(
                    PROMOTION,
                    "%s ends at offset %d of %d%s, but has no report: %s",
                    partition,
                    end,
                    sourceEnd,
                    hasOwnBatches ? " with aborted transactions" : "",
                    promotion);
        }
    }

    /** Returns the unmet condition of a partition that is still mirrored: it equals its source, or has stopped. */
    Optional<String> missing(TopicImage topic) {
        boolean reported = topic.mirror().orElseThrow().fault(partition.index()).isPresent();
        if (shard().lost() || (reported && (stopped || source.damaged(name)))) {
            return Optional.empty();
        }
        SourceLog log = source.log(name, partition.index()).orElse(null);
        if (log != null && mayMissRecreation(log)) {
            return Optional.empty();
        }
        if (log == null || stopped || (last != null && !log.contains(last) && log.logStart() < end)) {
            return Optional.of("the stop of the diverged copy " + partition);
        }
        boolean equal = end == log.end()
                && shard().logStart(partition) == log.logStart()
                && log.read(log.logStart()).stream().allMatch(batch -> last != null && batch.offset() <= last.offset());
        return equal
                ? Optional.empty()
                : Optional.of("a copy of " + log + " in " + partition + ", which has offsets "
                        + shard().logStart(partition) + "-" + end);
    }
}
