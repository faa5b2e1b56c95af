package io.braid.broker.produce;

import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.key.RecordPart;
import io.braid.broker.schema.ParsedSchema;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.SchemaFormat;
import io.braid.broker.schema.WorkBudget;
import io.braid.image.SchemaTable;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.protocol.Errors;

/**
 * Validates one topic's batches in one request against its subjects. For each batch, {@link RecordScan} passes every
 * record between {@link #start} and {@link #finish}. Used by one thread at a time.
 */
public final class SchemaCheck {
    /** The result for a batch that newer metadata might accept. Producers would not retry INVALID_RECORD. */
    static final CheckedBatch STALE = CheckedBatch.rejected(
            Errors.REQUEST_TIMED_OUT, "the broker cannot get the latest schemas from the controllers; retry");

    private static final CheckedBatch OUT_OF_TIME = CheckedBatch.rejected(
            Errors.REQUEST_TIMED_OUT,
            "schema validation of the request took more than " + SchemaValidator.MAX_REQUEST_MS + " ms; retry");

    /** The work budget assumes this compression ratio, because the producer controls the real one. */
    private static final long ASSUMED_EXPANSION = 8;

    /** The heap that the tree of the largest JSON payload can need. */
    private static final long TREE_BYTES = 64 << 20;

    private static final Semaphore LARGE_TREES =
            new Semaphore((int) (MemoryShare.JSON_PAYLOADS.bytes() / TREE_BYTES), true);

    private final SchemaValidator validator;
    private final boolean compacted;
    /** Each is null if the topic does not validate that part. */
    private final PartCheck key;

    private final PartCheck value;
    private final List<CheckedBatch.BadRecord> bad = new ArrayList<>();
    private SchemaTable table;
    private boolean caughtUp;
    private long requestStartMs;
    private WorkBudget budget;
    private boolean stopped;
    /** The retriable result of the current batch, or null. */
    private CheckedBatch undecided;

    SchemaCheck(SchemaValidator validator, SchemaTable table, String topic, TopicRules.Settings settings) {
        this.validator = validator;
        this.table = table;
        compacted = settings.batch().keysRequired();
        key = part(RecordPart.KEY, topic, settings.validated());
        value = part(RecordPart.VALUE, topic, settings.validated());
    }

    private PartCheck part(RecordPart part, String topic, List<TopicSettings.Schema> validated) {
        for (TopicSettings.Schema settings : validated) {
            if (settings.part() == part) {
                return new PartCheck(this, topic, settings);
            }
        }
        return null;
    }

    /** Returns whether the check parses payloads, which is too slow for an event loop. */
    boolean readsPayloads() {
        return (key != null && key.readsPayloads()) || (value != null && value.readsPayloads());
    }

    /** Returns how many leading bytes of a key or value the check reads at most. */
    int bytesNeeded(RecordPart part) {
        PartCheck check = part == RecordPart.KEY ? key : value;
        return check != null && check.readsPayloads() ? SchemaValidator.MAX_PAYLOAD_BYTES : PartCheck.ID_BYTES;
    }

    /** Replaces the table with one that is newer than the request, so that no further result is {@link #STALE}. */
    void onCaughtUp(SchemaTable latest) {
        table = latest;
        caughtUp = true;
    }

    /** Starts or restarts a batch. {@code nowMs} is the time at which the validation of its request started. */
    void start(ByteBuffer batch, long nowMs) {
        reset();
        requestStartMs = nowMs;
        if (readsPayloads()) {
            boolean compressed = BatchHeader.compression(batch, batch.position()) != 0;
            long expanded =
                    compressed ? Math.min(batch.remaining() * ASSUMED_EXPANSION, SchemaValidator.MAX_PAYLOAD_BYTES) : 0;
            budget = WorkBudget.forBytes(Math.max(batch.remaining(), expanded));
        }
    }

    /** Forgets the batch, including its parsed schemas, which a waiting request must not retain. */
    void reset() {
        bad.clear();
        stopped = false;
        undecided = null;
        if (key != null) {
            key.reset();
        }
        if (value != null) {
            value.reset();
        }
    }

    /** Receives a header before {@link #onRecord} receives its record. A negative length means null. */
    void onHeader(int index, ByteBuffer names, int nameAt, int nameLength, ByteBuffer in, int at, int length) {
        if (key != null && key.isHeader(names, nameAt, nameLength)) {
            key.onHeader(index, in, at, length);
        } else if (value != null && value.isHeader(names, nameAt, nameLength)) {
            value.onHeader(index, in, at, length);
        }
    }

    /** Validates a record. Tombstones are exempt, so that keys from before the validation can be deleted. */
    void onRecord(int index, ByteBuffer keys, int keyAt, int keyLength, ByteBuffer in, int at, int length) {
        if (stopped || (length < 0 && compacted)) {
            return;
        }
        boolean keyValid = key == null || keyLength < 0 || key.accepts(index, keys, keyAt, keyLength);
        if (keyValid && value != null && length >= 0) {
            value.accepts(index, in, at, length);
        }
    }

    /** Returns the rejection of the batch, if any. */
    Optional<CheckedBatch> finish() {
        CheckedBatch result = undecided;
        if (result == null && !bad.isEmpty()) {
            validator.onRejected().run();
            result = CheckedBatch.rejected(Errors.INVALID_RECORD, bad.get(0).message(), List.copyOf(bad));
        }
        reset();
        return Optional.ofNullable(result);
    }

    /** Returns whether the batch has time and steps left for another attempt. */
    boolean canContinue() {
        return undecided == null && !budget.isExhausted();
    }

    SchemaTable table() {
        return table;
    }

    void validate(ParsedSchema schema, ByteBuffer payload, Optional<ByteBuffer> headerRest) throws SchemaException {
        boolean large = payload.remaining() > SchemaValidator.LARGE_JSON_BYTES && schema.format() == SchemaFormat.JSON;
        if (large) {
            LARGE_TREES.acquireUninterruptibly();
        }
        try {
            schema.validate(payload, headerRest, budget);
        } finally {
            if (large) {
                LARGE_TREES.release();
            }
        }
    }

    /** Checks the time first, because the budget of a batch covers neither parsing nor the number of batches. */
    ParsedSchema parsed(int id) throws SchemaException {
        if (validator.wallMs().getAsLong() - requestStartMs > SchemaValidator.MAX_REQUEST_MS) {
            undecided = OUT_OF_TIME;
            throw new SchemaException(OUT_OF_TIME.message());
        }
        return validator.parser().get(table, id);
    }

    /** @param mayBeStale whether a version that this broker has not seen yet could make the record valid */
    void onInvalid(int index, String problem, boolean mayBeStale) {
        if (mayBeStale && !caughtUp && undecided == null) {
            undecided = STALE;
        }
        bad.add(new CheckedBatch.BadRecord(index, "record " + index + " of the batch: " + problem));
        stopped = undecided != null
                || bad.size() == SchemaValidator.MAX_LISTED_RECORDS
                || (budget != null && budget.isExhausted());
    }
}
