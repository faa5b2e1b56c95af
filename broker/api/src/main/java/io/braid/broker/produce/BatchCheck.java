package io.braid.broker.produce;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides whether a batch may enter the log: its frame, its CRC, its records, its topic's rules.
 *
 * <p>A batch costs its CRC and a look at the numbers around each key and value; a compressed one is unpacked for that. What the header says
 * of the records is then what they say themselves, so that whoever reads the log may go by headers alone. Stateless; any thread.
 */
final class BatchCheck {
    private static final int ZSTD = 4;

    private BatchCheck() {}

    /** Whether the check must unpack the batch, which may take long: then it does not belong on an event loop. */
    static boolean mustUnpack(ByteBuffer records, BatchRules rules) {
        return records != null
                && records.remaining() >= BatchHeader.SIZE
                && (BatchHeader.compression(records, records.position()) != 0 || rules.codec() != null);
    }

    /**
     * Checks one partition's records of a Produce request.
     *
     * @param records what the client sent, from position to limit, or null
     * @param nowMs   wall-clock time, for the rules on timestamps
     */
    static CheckedBatch check(ByteBuffer records, BatchRules rules, long nowMs) {
        Optional<CheckedBatch> badFrame = checkFrame(records);
        if (badFrame.isPresent()) {
            return badFrame.get();
        }
        int at = records.position();
        int size = records.remaining();
        if (size > rules.maxBatchBytes()) {
            return CheckedBatch.refused(
                    Errors.MESSAGE_TOO_LARGE,
                    "batch of " + size + " bytes, max.message.bytes=" + rules.maxBatchBytes());
        }
        if (!BatchHeader.verifyCrc(records, at, size)) {
            return CheckedBatch.refused(Errors.CORRUPT_MESSAGE, "the batch's CRC does not fit its bytes");
        }
        Optional<CheckedBatch> badHeader = checkHeader(records, at);
        if (badHeader.isPresent()) {
            return badHeader.get();
        }
        RecordScan scan;
        try {
            scan = RecordScan.of(records, at, size, rules.maxRecordBytes());
        } catch (InvalidRecordException e) {
            return CheckedBatch.refused(Errors.INVALID_RECORD, e.getMessage());
        }
        return RecordRules.apply(records, scan, rules, nowMs);
    }

    // ---- frame and header

    private static Optional<CheckedBatch> checkFrame(ByteBuffer records) {
        if (records == null || !records.hasRemaining()) {
            return invalid("no batch: exactly one is expected for each partition");
        }
        if (records.remaining() < BatchHeader.LENGTH_PREFIX_SIZE + 5) {
            return corrupt("batch is cut off");
        }
        int at = records.position();
        byte magic = BatchHeader.magic(records, at);
        if (magic == 0 || magic == 1) {
            return Optional.of(CheckedBatch.refused(
                    Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT, "record format " + magic + " is not supported, 2 is"));
        }
        if (magic != BatchHeader.MAGIC) {
            return corrupt("unknown record format " + magic);
        }
        int length = BatchHeader.batchLength(records, at);
        if (length < BatchHeader.SIZE - BatchHeader.LENGTH_PREFIX_SIZE
                || length > records.remaining() - BatchHeader.LENGTH_PREFIX_SIZE) {
            return corrupt("batch length " + length + " does not fit the " + records.remaining() + " bytes sent");
        }
        if (length < records.remaining() - BatchHeader.LENGTH_PREFIX_SIZE) {
            return invalid("more than one batch: exactly one is expected for each partition");
        }
        return Optional.empty();
    }

    private static Optional<CheckedBatch> checkHeader(ByteBuffer records, int at) {
        int count = BatchHeader.count(records, at);
        int lastDelta = BatchHeader.lastOffsetDelta(records, at);
        if (count <= 0 || lastDelta != count - 1) {
            return invalid("record count " + count + " and last offset delta " + lastDelta + " do not fit");
        }
        if (BatchHeader.isControl(records, at)) {
            return invalid("clients may not write control batches");
        }
        if (BatchHeader.isTransactional(records, at) && BatchHeader.producerId(records, at) < 0) {
            return invalid("a transactional batch needs a producer id");
        }
        if (BatchHeader.compression(records, at) > ZSTD) {
            return invalid("unknown codec " + BatchHeader.compression(records, at));
        }
        if (BatchHeader.producerId(records, at) >= 0
                && (BatchHeader.producerEpoch(records, at) < 0 || BatchHeader.baseSequence(records, at) < 0)) {
            return invalid("a producer id needs an epoch and a sequence");
        }
        return Optional.empty();
    }

    private static Optional<CheckedBatch> corrupt(String why) {
        return Optional.of(CheckedBatch.refused(Errors.CORRUPT_MESSAGE, why));
    }

    private static Optional<CheckedBatch> invalid(String why) {
        return Optional.of(CheckedBatch.refused(Errors.INVALID_RECORD, why));
    }
}
