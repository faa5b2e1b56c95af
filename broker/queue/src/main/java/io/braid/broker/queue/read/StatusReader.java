package io.braid.broker.queue.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.queue.core.QueueSummary;
import io.braid.broker.queue.core.RetentionCheck;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.DelayHeader;
import io.braid.broker.share.QueueStatus;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Completes a queue's status with the facts that only its log has. Stateless; blocks. */
public final class StatusReader {
    private static final int MAX_KEY_BYTES = 200;
    private static final int FIRST_READ_BYTES = 4 << 10;
    private static final int MAX_READ_BYTES = 16 << 20;

    private StatusReader() {}

    /** Returns the status. Reads the oldest timestamp, the stuck keys and the warning of an unloaded partition only with {@code details}. */
    public static QueueStatus read(
            QueueLog log, QueueSummary summary, boolean details, Function<Uuid, QueueRetention> retentions, long nowMs)
            throws IOException {
        QueueStatus known = summary.status();
        long backlog = known.backlog() + log.countFrom(summary.cursor());
        if (!log.topic.isView()) {
            backlog =
                    Math.min(backlog, log.countFrom(0)); // the queue notices a deleted record only when it delivers it
        }
        String problem = known.problem();
        if (!summary.loaded()) {
            problem = (problem + " " + loss(log, summary.cursor())).strip();
            if (details && backlog > 0) {
                RetentionCheck check = RetentionCheck.ofCursor(known.id(), summary.cursor());
                problem = (problem + " "
                                + new RetentionReader(log, check, retentions)
                                        .run(nowMs)
                                        .warning())
                        .strip();
            }
        }
        return new QueueStatus(
                known.id(),
                Math.max(known.startOffset(), log.snapshot.logStartOffset()),
                backlog,
                known.inFlight(),
                known.retrying(),
                known.delayed(),
                details && backlog > known.delayed() ? firstTimestamp(log, summary.oldestOffset()) : -1,
                known.stuckKeys(),
                known.pendingDeadLetters(),
                known.deadLetters(),
                details ? named(log, known.stuck()) : List.of(),
                problem);
    }

    /** Describes the deleted records from a cursor on, or returns "". */
    private static String loss(QueueLog log, long cursor) throws IOException {
        if (log.topic.isView()) {
            return log.expiryStamp(cursor) > cursor ? RetentionCheck.describeLoss(1, true) : "";
        }
        long lost = log.snapshot.logStartOffset() - cursor;
        return lost > 0 ? RetentionCheck.describeLoss(lost, false) : "";
    }

    private static long firstTimestamp(QueueLog log, long fromOffset) throws IOException {
        long[] timestampMs = {-1};
        long end = log.snapshot.highWatermark();
        long next = fromOffset;
        for (int bytes = FIRST_READ_BYTES; timestampMs[0] < 0 && next < end && bytes <= MAX_READ_BYTES; bytes *= 4) {
            next = log.forEach(next, end, bytes, batch -> {
                try (RecordInput record = RecordInput.ofStored(batch.bytes(), batch.at(), BufferSupplier.NO_CACHING)) {
                    while (timestampMs[0] < 0 && record.next()) {
                        if (batch.offset() + record.offsetDelta() >= Math.max(fromOffset, batch.firstOffset())) {
                            timestampMs[0] = record.timestamp();
                        }
                    }
                }
                return timestampMs[0] < 0;
            });
        }
        return timestampMs[0];
    }

    private static List<QueueStatus.StuckKey> named(QueueLog log, List<QueueStatus.StuckKey> stuck) throws IOException {
        List<QueueStatus.StuckKey> named = new ArrayList<>();
        for (QueueStatus.StuckKey one : stuck) {
            log.forEachRecord(
                    new Selection(List.of(new AcquiredRange(one.offset(), one.offset(), 0))),
                    (offset, batch, record) -> named.add(new QueueStatus.StuckKey(
                            log.topic.isView() ? batch.topic() : "",
                            new String(DelayHeader.readStart(record, MAX_KEY_BYTES), UTF_8),
                            offset,
                            one.deliveryCount(),
                            one.waiting(),
                            one.retryAtMs(),
                            one.counted())));
        }
        return named;
    }
}
