package io.braid.broker.produce;

import io.braid.broker.schema.ParsedSchema;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.SchemaLimits;
import io.braid.image.SchemaTable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The services and limits with which a broker validates records against schemas. Thread-safe.
 *
 * @param catchUp returns a table that has every change that was committed before the call
 * @param onRejected called for each batch with invalid records
 */
public record SchemaValidator(
        Parser parser, Supplier<CompletableFuture<SchemaTable>> catchUp, LongSupplier wallMs, Runnable onRejected) {
    /** The largest key or value that payload validation accepts, because it needs each of them in one buffer. */
    public static final int MAX_PAYLOAD_BYTES = SchemaLimits.MAX_ENCODED_BYTES;

    /** Validation of a batch stops after this many invalid records. */
    public static final int MAX_LISTED_RECORDS = 100;

    /** The validation time after which the remaining batches of a request receive a retriable error. */
    public static final long MAX_REQUEST_MS = 5_000;

    /** The tree of a larger JSON payload can need 20 MB, so the process builds one at a time per 512 MiB of heap. */
    public static final int LARGE_JSON_BYTES = 16 << 10;

    static final long MAX_CATCH_UP_MS = 2_000;

    /** Returns parsed schemas by id. Too slow for an event loop. */
    @FunctionalInterface
    public interface Parser {
        ParsedSchema get(SchemaTable table, int id) throws SchemaException;
    }
}
