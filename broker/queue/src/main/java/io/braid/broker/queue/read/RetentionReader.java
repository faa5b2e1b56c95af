package io.braid.broker.queue.read;

import io.braid.broker.queue.core.DeletedOffsets;
import io.braid.broker.queue.core.RetentionCheck;
import io.braid.broker.queue.core.RetentionCheck.Unread;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** Runs one {@link RetentionCheck}. Used by one thread; blocks. */
public final class RetentionReader {
    private static final int WARNING_PERCENT = 80;
    private static final int FIRST_READ_BYTES = 4 << 10;

    /** The topics of a view can differ in retention, so its first unread batch is not enough. */
    private static final int FIRST_VIEW_READ_BYTES = 256 << 10;

    private static final int MAX_VIEW_BATCHES = 1024;
    private static final int MAX_READ_BYTES = 16 << 20;

    /** A batch, with the times at which it deserves a warning and at which it expires. */
    private record Expiry(long offset, long warnAtMs, long atMs, boolean waits) {}

    private final QueueLog log;
    private final RetentionCheck check;
    private final Function<Uuid, QueueRetention> retentions;
    private final long endOffset;

    public RetentionReader(QueueLog log, RetentionCheck check, Function<Uuid, QueueRetention> retentions) {
        this.log = log;
        this.check = check;
        this.retentions = retentions;
        endOffset = log.snapshot.highWatermark();
    }

    public RetentionCheck.Result run(long nowMs) throws IOException {
        boolean view = log.topic.isView();
        boolean hasGaps = view || retentions.apply(log.topic.id()).compacts();
        DeletedOffsets deleted = new DeletedOffsets(
                log.snapshot.logStartOffset(), findGaps(hasGaps ? check.ranges() : check.blocking()));
        long unread = log.countFrom(check.cursor());
        Optional<Expiry> next = unread > 0 ? firstExpiry(check.cursor(), endOffset) : Optional.empty();
        return new RetentionCheck.Result(
                deleted,
                log.expiryStamp(check.cursor()),
                check.unread().isPresent() ? countLost(check.unread().get()) : 0,
                next.filter(any -> view).map(first -> new Unread(endOffset, unread, check.passed(), first.offset())),
                warning(next, nowMs));
    }

    private NavigableMap<Long, Long> findGaps(List<AcquiredRange> ranges) throws IOException {
        Selection selection = new Selection(ranges);
        selection.onFull(endOffset); // the snapshot proves nothing about later offsets
        log.forEach(selection, batch -> {
            if (batch.isDense()) {
                selection.onFound(batch.firstOffset(), batch.lastOffset());
            } else {
                QueueLog.forEachRecord(selection, batch, (offset, source, record) -> selection.onFound(offset, offset));
            }
            return true;
        });
        List<Acknowledgement> missing = new ArrayList<>();
        selection.delivered(missing);
        NavigableMap<Long, Long> gaps = new TreeMap<>();
        missing.stream()
                .filter(run -> run.type() == Acknowledgement.Type.GAP)
                .forEach(run -> gaps.put(run.firstOffset(), run.lastOffset()));
        return gaps;
    }

    /** Large counts are estimates, so a smaller count alone does not prove a deletion. */
    private long countLost(Unread before) throws IOException {
        if (expiryOf(before.witness()).isPresent()) {
            return 0;
        }
        long left = ((ViewLog) log).count(check.cursor(), before.endOffset());
        return Math.max(
                before.witness() >= check.cursor() ? 1 : 0,
                before.records() - (check.passed() - before.passed()) - left);
    }

    private String warning(Optional<Expiry> unread, long nowMs) throws IOException {
        Optional<Expiry> oldest =
                check.oldestOffset() < check.cursor() ? expiryOf(check.oldestOffset()) : Optional.empty();
        Optional<Expiry> soon = Stream.concat(oldest.stream(), unread.stream())
                .filter(batch -> batch.warnAtMs() <= nowMs)
                .findFirst();
        if (soon.isPresent() && soon.get().waits()) {
            return "Unfinished records have kept their topic from expiring since "
                    + Instant.ofEpochMilli(soon.get().atMs())
                    + ". Add workers, delete an abandoned group with braid queues delete, or set retention.ms to let them expire.";
        }
        if (soon.isPresent()) {
            return "Unfinished records reach retention.ms at "
                    + Instant.ofEpochMilli(soon.get().atMs())
                    + ", and can then be deleted. Raise retention.ms or add workers.";
        }
        if (check.latest().isPresent()) {
            RetentionCheck.Delay delay = check.latest().get();
            if (expiryOf(delay.offset())
                    .filter(batch -> !batch.waits() && batch.atMs() < delay.dueMs())
                    .isPresent()) {
                return "A record is due at " + Instant.ofEpochMilli(delay.dueMs())
                        + ", but can be deleted earlier. Raise retention.ms.";
            }
        }
        Optional<Expiry> kept = firstExpiry(check.keptOffset(), Math.min(check.cursor(), endOffset))
                .filter(batch -> batch.waits() && batch.atMs() <= nowMs);
        if (kept.isPresent()) {
            return "Failed records have kept their topic from expiring since "
                    + Instant.ofEpochMilli(kept.get().atMs())
                    + ", because their dead letters have no content. Set errors.deadletterqueue.copy.record.enable=true and run braid queues redrive, or set retention.ms to let them expire.";
        }
        return nearsSizeLimit()
                ? "The backlog exceeds " + WARNING_PERCENT
                        + "% of retention.bytes, above which unfinished records are deleted. Raise retention.bytes or add workers."
                : "";
    }

    private boolean nearsSizeLimit() throws IOException {
        long limit = log.topic.isView() ? -1 : retentions.apply(log.topic.id()).bytes();
        long from = Math.max(check.oldestOffset(), log.snapshot.logStartOffset());
        return limit >= 0
                && from < endOffset
                && log.snapshot.view().isPresent()
                && log.snapshot.view().get().hasMoreThan(limit / 100 * WARNING_PERCENT, from, endOffset);
    }

    private Optional<Expiry> expiryOf(long offset) throws IOException {
        return firstExpiry(offset, Math.min(offset + 1, endOffset));
    }

    /** Returns the batch that expires first among the first batches of a range. */
    private Optional<Expiry> firstExpiry(long fromOffset, long toOffset) throws IOException {
        boolean view = log.topic.isView();
        List<Expiry> found = new ArrayList<>();
        long next = fromOffset;
        for (int bytes = view ? FIRST_VIEW_READ_BYTES : FIRST_READ_BYTES;
                found.isEmpty() && next < toOffset && bytes <= MAX_READ_BYTES;
                bytes *= 4) {
            next = log.forEach(next, toOffset, bytes, batch -> {
                if (batch.count() > 0 && batch.firstOffset() < toOffset && batch.lastOffset() >= fromOffset) {
                    found.add(expiry(batch, Math.max(fromOffset, batch.firstOffset())));
                }
                return found.size() < (view ? MAX_VIEW_BATCHES : 1);
            });
        }
        return found.stream().min(Comparator.comparingLong(Expiry::warnAtMs));
    }

    private Expiry expiry(QueueBatch batch, long offset) {
        QueueRetention retention = retentions.apply(batch.topicId());
        long limitMs = retention.ms();
        long warnMs = retention.waits() ? limitMs : limitMs / 100 * WARNING_PERCENT;
        long timestampMs = BatchHeader.maxTimestamp(batch.bytes(), batch.at());
        return limitMs < 0 || timestampMs < 0 || limitMs > Long.MAX_VALUE - timestampMs
                ? new Expiry(offset, Long.MAX_VALUE, Long.MAX_VALUE, false)
                : new Expiry(offset, timestampMs + warnMs, timestampMs + limitMs, retention.waits());
    }
}
