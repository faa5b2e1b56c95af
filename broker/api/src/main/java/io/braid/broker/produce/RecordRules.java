package io.braid.broker.produce;

import io.braid.broker.share.DelayHeader;
import io.braid.broker.share.DelaySyntax;
import io.braid.log.entry.EntryBatch;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.RecordInput;
import io.braid.protocol.stream.StreamChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Enforces a topic's per-record rules and applies the broker's changes to a batch. Stateless. */
final class RecordRules {
    /** The maximum number of invalid records listed in a response. */
    static final int MAX_BAD_RECORDS = 1000;

    private RecordRules() {}

    /** Returns the batch to store, or the rejection. The framing, CRC and records must already be valid. */
    static CheckedBatch apply(ByteBuffer batch, RecordScan records, BatchRules rules, long nowMs) {
        Optional<CheckedBatch> invalid =
                rules.schemas() == null ? Optional.empty() : rules.schemas().finish();
        if (invalid.isPresent()) {
            return invalid.get();
        }
        if (records.keys() != null && records.keys().problem() != null) {
            return new CheckedBatch(
                    Errors.INVALID_RECORD, records.keys().problem(), List.of(), null, -1, records.keys(), false);
        }
        if (!isAllowed(records, rules, nowMs)) {
            return reject(batch, rules, nowMs);
        }
        if (records.hasDelays() && rules.maxDelayMs() != BatchRules.UNCHECKED) {
            List<CheckedBatch.BadRecord> bad = findInvalidDelays(batch, rules, nowMs);
            if (!bad.isEmpty()) {
                return CheckedBatch.rejected(Errors.INVALID_RECORD, bad.get(0).message(), bad);
            }
        }
        // Every replica reads a stream's change when it appends the batch, so that batch stays uncompressed.
        if (rules.codec() == null
                || StreamChange.isFlagged(batch, batch.position())
                || rules.codec().id == BatchHeader.compression(batch, batch.position())) {
            return stamp(batch, records, rules, nowMs);
        }
        int maxBytes = Math.min(rules.maxBatchBytes(), EntryBatch.MAX_BATCH_BYTES);
        try {
            return Recompression.recode(batch, rules.codec(), maxBytes)
                    .map(recoded -> stamp(recoded, records, rules, nowMs))
                    .orElseGet(() -> CheckedBatch.rejected(
                            Errors.MESSAGE_TOO_LARGE,
                            "the batch exceeds " + maxBytes
                                    + " bytes after conversion to the topic's compression.type"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (OutOfMemoryError e) { // direct memory is exhausted; the producer retries
            return CheckedBatch.rejected(
                    Errors.REQUEST_TIMED_OUT, "not enough memory to convert the batch to the topic's compression.type");
        }
    }

    private static CheckedBatch stamp(ByteBuffer batch, RecordScan records, BatchRules rules, long nowMs) {
        int at = batch.position();
        if (rules.logAppendTime()) {
            correctHeader(batch, at, BatchHeader.LOG_APPEND_TIME_FLAG, nowMs);
            return CheckedBatch.accepted(batch, nowMs, records);
        }
        if (BatchHeader.isLogAppendTime(batch, at)) {
            return CheckedBatch.rejected(Errors.INVALID_TIMESTAMP, "only the broker sets the LogAppendTime attribute");
        }
        correctHeader(batch, at, 0, records.maxTimestamp());
        return CheckedBatch.accepted(batch, -1, records);
    }

    /**
     * Fixes the header, because producers may omit the maximum timestamp or set the delete horizon flag, which only the
     * cleaner may set.
     */
    private static void correctHeader(ByteBuffer batch, int at, int addedFlags, long maxTimestamp) {
        int sent = BatchHeader.attributes(batch, at);
        int right = (sent & ~BatchHeader.DELETE_HORIZON_FLAG) | addedFlags;
        if (right != sent || maxTimestamp != BatchHeader.maxTimestamp(batch, at)) {
            BatchHeader.set(batch, at, (short) right, maxTimestamp);
        }
    }

    static boolean isAllowed(RecordScan records, BatchRules rules, long nowMs) {
        return (!rules.keysRequired() || records.allKeyed())
                && (rules.logAppendTime()
                        || (!isTooOld(records.minTimestamp(), rules, nowMs)
                                && !isTooNew(records.maxTimestamp(), rules, nowMs)));
    }

    private static boolean isTooOld(long timestamp, BatchRules rules, long nowMs) {
        return rules.timestampBeforeMaxMs() != Long.MAX_VALUE
                && timestamp != RecordScan.NO_TIMESTAMP
                && timestamp < nowMs - rules.timestampBeforeMaxMs();
    }

    private static boolean isTooNew(long timestamp, BatchRules rules, long nowMs) {
        return rules.timestampAfterMaxMs() != Long.MAX_VALUE && timestamp > nowMs + rules.timestampAfterMaxMs();
    }

    /** Lists the records that no queue could deliver at their time. */
    private static List<CheckedBatch.BadRecord> findInvalidDelays(ByteBuffer batch, BatchRules rules, long nowMs) {
        List<CheckedBatch.BadRecord> bad = new ArrayList<>();
        try (RecordInput record =
                new RecordInput(batch, batch.position(), Decompression.Source.REQUEST, BufferSupplier.NO_CACHING)) {
            for (int i = 0; bad.size() < MAX_BAD_RECORDS && record.next(); i++) {
                long timestampMs = rules.logAppendTime() ? nowMs : record.timestamp();
                record.skipField();
                DelayHeader header = DelayHeader.read(record, DelaySyntax.EXTENDED);
                long dueMs = header == null ? 0 : header.dueMs(timestampMs);
                if (dueMs == DelayHeader.MALFORMED || (timestampMs >= 0 && dueMs - timestampMs > rules.maxDelayMs())) {
                    bad.add(new CheckedBatch.BadRecord(i, header.problem(timestampMs)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bad;
    }

    /** Rejects the batch and lists the invalid records. */
    private static CheckedBatch reject(ByteBuffer batch, BatchRules rules, long nowMs) {
        List<CheckedBatch.BadRecord> bad = new ArrayList<>();
        Errors error = Errors.INVALID_RECORD;
        String message = "records of a compacted topic need a key";
        try (RecordInput record =
                new RecordInput(batch, batch.position(), Decompression.Source.REQUEST, BufferSupplier.NO_CACHING)) {
            for (int i = 0; bad.size() < MAX_BAD_RECORDS && record.next(); i++) {
                if (rules.keysRequired() && record.readVarint() < 0) {
                    bad.add(new CheckedBatch.BadRecord(i, null));
                } else if (!rules.logAppendTime()
                        && (isTooOld(record.timestamp(), rules, nowMs) || isTooNew(record.timestamp(), rules, nowMs))) {
                    error = Errors.INVALID_TIMESTAMP;
                    message = outsideOfLimits(record.timestamp(), rules, nowMs);
                    bad.add(new CheckedBatch.BadRecord(i, message));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return CheckedBatch.rejected(error, message, bad);
    }

    private static String outsideOfLimits(long timestamp, BatchRules rules, long nowMs) {
        return isTooOld(timestamp, rules, nowMs)
                ? "timestamp " + timestamp + " is more than message.timestamp.before.max.ms="
                        + rules.timestampBeforeMaxMs() + " behind the broker's time " + nowMs
                : "timestamp " + timestamp + " is more than message.timestamp.after.max.ms="
                        + rules.timestampAfterMaxMs() + " ahead of the broker's time " + nowMs;
    }
}
