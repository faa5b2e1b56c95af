package io.braid.simulation.replication;

import io.braid.log.SharedLog;
import io.braid.log.damage.LogDamage;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The committed entries that one disk has of one shard. After a fault, the disk may still have all entries that it had before.
 * Only the next recovery shows the truth.
 */
final class DiskCopy {
    private static final long UNHARMED = Long.MAX_VALUE;

    private final CommittedLog committed;
    private final List<Corruption> corruptions = new ArrayList<>();
    private SharedLog log;
    private boolean deleted;
    private boolean chosen;

    /** The LSN below which the entries must have survived the faults since the log was opened. */
    private long safeLsn = UNHARMED;

    private record Corruption(List<Long> lsns, BooleanSupplier lasts) {}

    DiskCopy(CommittedLog committed, SharedLog log) {
        this.committed = committed;
        onOpened(log);
    }

    boolean isOf(SharedLog other) {
        return log == other;
    }

    void onOpened(SharedLog recovered) {
        log = recovered;
        deleted = false;
        chosen = false;
        safeLsn = UNHARMED;
        recovered
                .lostEntries()
                .ifPresent(lost -> onCorrupted(
                        LongStream.range(lost.fromLsn(), Math.min(lost.toLsn(), recovered.nextLsn())),
                        () -> log == recovered && !hasGivenUpGap()));
    }

    /** Records that an operator has forced the election of this log. */
    void onChosen() {
        chosen = true;
    }

    /** The entries of a gap count as corrupt until the log has also replaced them with fillers. */
    private boolean hasGivenUpGap() {
        return chosen && !damage().isDamaged();
    }

    void onCacheLost() {
        safeLsn = Math.min(safeLsn, log.flushedLsn());
    }

    void onDamaged() {
        safeLsn = 0;
    }

    void onDeleted() {
        onDamaged();
        deleted = true;
    }

    void onCorrupted(LongStream lsns, BooleanSupplier lasts) {
        corruptions.add(new Corruption(lsns.boxed().toList(), lasts));
    }

    /** Returns whether a fault can explain that the next recovery finds fewer entries. */
    boolean isHarmed() {
        return safeLsn != UNHARMED || isCorrupt();
    }

    /** Returns the corruption that the node knows of. */
    LogDamage damage() {
        return log.damage();
    }

    boolean isCorrupt() {
        return !corruptLsns().isEmpty();
    }

    /** Returns the entries that are unreadable, or that lie in a gap of the log. */
    Set<Long> corruptLsns() {
        corruptions.removeIf(corruption -> !corruption.lasts.getAsBoolean());
        return corruptions.stream().flatMap(each -> each.lsns.stream()).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the end of the log, including its uncommitted entries. */
    long endLsn() {
        return deleted ? 0 : log.nextLsn();
    }

    /** Returns the end of the committed entries that the disk may have. */
    long possibleLsn() {
        return deleted ? 0 : committed.sharedLsn(log);
    }

    /** Returns the end of the entries that have certainly survived, unless they are corrupt. */
    long safeLsn() {
        return Math.min(safeLsn, possibleLsn());
    }

    /** Returns whether compaction has removed or shortened a batch. Call it only while the node serves. */
    boolean hasCompacted(CommittedLog.Batch batch) throws IOException {
        PartitionKey key = PartitionKey.of(batch.topicId(), batch.partition());
        long offset = batch.records().baseOffset();
        return offset < log.contents().segments().compacted().endOffset(key.idMsb(), key.idLsb(), key.partition())
                && log.repairs()
                        .batchAt(key, offset)
                        .get()
                        .filter(copy -> copy.remaining() == batch.records().sizeInBytes())
                        .isEmpty();
    }

    /** Returns a test for the entries that the disk may have intact. */
    LongPredicate entries() {
        long endLsn = possibleLsn();
        Set<Long> corrupt = corruptLsns();
        return lsn -> lsn < endLsn && !corrupt.contains(lsn);
    }
}
