package io.braid.broker.http.record.format;

import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.FetchedRecordScan;
import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.Encoded;
import io.braid.broker.schema.SchemaDecoder;
import io.braid.broker.schema.SchemaId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/**
 * Decodes the records of one request with the node's schema registry. After each fetch, {@link #prepare} waits for the
 * missing schemas without occupying a thread, so decoding itself never blocks. Used by one thread at a time.
 */
public final class RecordDecoder {
    public static final String PARAMETER = "decode";

    /** For reads, whose number and size are already limited. */
    public static final LongConsumer UNCHARGED = bytes -> {};

    /** The limit for registry lookups per fetch. Binary data can resemble any number of schema ids. */
    private static final int MAX_LOOKUPS = 64;
    /** The time after which a scan yields its thread, because decoding costs far more than reading. */
    private static final long SCAN_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Client client;
    private final Optional<SchemaDecoder> registry;
    private final RecordDisplay display;
    /** Whether the request has an expression, which parses even the records without a schema. */
    private final boolean parsesAll;

    private long scanUntilNs;

    private RecordDecoder(Call call, Optional<SchemaDecoder> registry) {
        this.client = call.client();
        this.registry = registry;
        this.display = RecordDisplay.of(call.query());
        this.parsesAll = RecordFilter.expression(call.query()).isPresent();
    }

    /** Creates a decoder, which does nothing if the request turns decoding off. */
    public static RecordDecoder of(Call call, RecordSchemas schemas) {
        boolean explicit = call.query().flag(PARAMETER);
        boolean wanted = explicit || call.query().text(PARAMETER).isEmpty();
        return new RecordDecoder(call, wanted ? Optional.of(schemas.decoder(call, explicit)) : Optional.empty());
    }

    /**
     * Loads the schemas of fetched records. The future completes on an HTTP thread.
     *
     * @param from the first offset of interest in each partition
     * @param beforeWaiting receives the size of the fetched data if the request has to wait; may throw
     */
    public CompletableFuture<List<Fetched>> prepare(
            List<Fetched> all, Map<Integer, Long> from, LongConsumer beforeWaiting) {
        Set<SchemaId> missing =
                active().map(schemas -> missing(schemas, all, from)).orElse(Set.of());
        if (missing.isEmpty()) {
            restartClock();
            return CompletableFuture.completedFuture(all);
        }
        beforeWaiting.accept(
                all.stream().mapToLong(one -> one.batches().capacity()).sum());
        return load(missing).thenApply(loaded -> all);
    }

    /** Loads the schemas of records. Call it on an HTTP thread, where the future also completes. */
    public CompletableFuture<Void> prepare(List<? extends Record> records) {
        Set<SchemaId> missing = new LinkedHashSet<>();
        active().ifPresent(schemas -> records.forEach(record -> addMissing(schemas, record, missing)));
        restartClock();
        return missing.isEmpty() ? CompletableFuture.completedFuture(null) : load(missing);
    }

    private CompletableFuture<Void> load(Set<SchemaId> missing) {
        return CompletableFuture.allOf(
                        missing.stream().map(registry.get()::load).toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(this::restartClock, client.executor());
    }

    /** Returns whether any of the records needs a schema or an expression, and therefore an HTTP thread. */
    public boolean decodesAny(List<? extends Record> records) {
        return parsesAll
                || (isActive()
                        && records.stream()
                                .anyMatch(record -> encodedKey(record).isPresent()
                                        || encodedValue(record).isPresent()));
    }

    /** Returns whether any fetched record needs a schema or an expression. */
    public boolean decodesAny(Fetched fetched) {
        boolean[] found = {false};
        if (parsesAll || isActive()) {
            FetchedRecordScan.forEach(
                    fetched,
                    0,
                    record -> {
                        found[0] = decodesAny(List.of(record));
                        return !found[0];
                    },
                    (offset, timestampMs, size) -> {});
        }
        return found[0];
    }

    boolean isActive() {
        return registry.isPresent() && registry.get().isActive();
    }

    /** Returns whether a schema could decode a key to a string that starts with these bytes. */
    public boolean mayDecodeTo(byte[] start) {
        return isActive()
                && (start.length == 0 || start[0] == '{' || !registry.get().hasOnlyObjects());
    }

    private Optional<SchemaDecoder> active() {
        return isActive() ? registry : Optional.empty();
    }

    /** Starts a new period for {@link #hasTime}, after the caller has yielded its thread. */
    public void restartClock() {
        scanUntilNs = client.runtime().nowNs() + SCAN_NS;
    }

    private static Set<SchemaId> missing(SchemaDecoder schemas, List<Fetched> all, Map<Integer, Long> from) {
        Set<SchemaId> missing = new LinkedHashSet<>();
        for (Fetched fetched : all) {
            FetchedRecordScan.forEach(
                    fetched,
                    from.getOrDefault(fetched.partition(), Long.MAX_VALUE),
                    record -> {
                        addMissing(schemas, record, missing);
                        return missing.size() < MAX_LOOKUPS;
                    },
                    (offset, timestampMs, size) -> {});
        }
        return missing;
    }

    private static void addMissing(SchemaDecoder schemas, Record record, Set<SchemaId> missing) {
        for (Optional<Encoded> data : List.of(encodedValue(record), encodedKey(record))) {
            data.map(Encoded::schema)
                    .filter(id -> missing.size() < MAX_LOOKUPS && schemas.needsLoading(id))
                    .ifPresent(missing::add);
        }
    }

    /** Returns whether the scan of the current fetch may continue. The next fetch resumes where it stops. */
    public boolean hasTime() {
        return !(parsesAll || isActive()) || client.runtime().nowNs() - scanUntilNs < 0;
    }

    boolean isOnLoop() {
        return client.isOnLoop();
    }

    /** Runs a task that filters records, on an HTTP thread if it evaluates an expression. */
    public void runFilter(Runnable task) {
        if (parsesAll && isOnLoop()) {
            client.executor().execute(task);
        } else {
            task.run();
        }
    }

    public RecordDisplay display() {
        return display;
    }

    /** Returns the decoded key, or empty if it names no schema. */
    Optional<Decoded> key(Record record) {
        return isActive() ? decode(encodedKey(record)) : Optional.empty();
    }

    /** Returns the decoded value, or empty if it names no schema. */
    Optional<Decoded> value(Record record) {
        return isActive() ? decode(encodedValue(record)) : Optional.empty();
    }

    private Optional<Decoded> decode(Optional<Encoded> data) {
        return data.isPresent() && registry.get().recognizes(data.get().schema())
                ? Optional.of(registry.get().decode(data.get()))
                : Optional.empty();
    }

    private static Optional<Encoded> encodedKey(Record record) {
        return Encoded.of(record.key(), lastHeader(record, Encoded.KEY_HEADER));
    }

    private static Optional<Encoded> encodedValue(Record record) {
        return Encoded.of(record.value(), lastHeader(record, Encoded.VALUE_HEADER));
    }

    private static byte[] lastHeader(Record record, String name) {
        byte[] value = null;
        for (Header header : record.headers()) {
            value = header.key().equals(name) ? header.value() : value;
        }
        return value;
    }
}
