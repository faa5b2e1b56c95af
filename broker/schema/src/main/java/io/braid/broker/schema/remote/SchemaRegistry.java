package io.braid.broker.schema.remote;

import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.Encoded;
import io.braid.broker.schema.SchemaDecoder;
import io.braid.broker.schema.SchemaId;
import io.braid.broker.schema.SchemaLimits;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decodes keys and values with the schemas of a remote registry, which it caches. The threads end when idle, so there is
 * nothing to close. Thread-safe.
 */
public final class SchemaRegistry implements SchemaDecoder {
    static final String NOT_LOADED =
            "the schema is not loaded yet, because the registry is slow or the records use many schemas; read the record again";

    private static final int THREADS = 2;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);
    /** The time that a caller waits beyond the timeout, for loading a library and parsing. */
    private static final long PARSING_MS = 10_000;

    private final NodeRuntime runtime;
    private final RegistryTransport transport;
    private final LongSupplier clockNs;
    private final RegistryClient client;
    private final ThreadPoolExecutor threads;
    private final SchemaCache cache = new SchemaCache(); // guarded by this
    private final Map<SchemaId, CompletableFuture<Void>> lookups = new HashMap<>(); // guarded by this
    private final Map<SchemaId, CompletableFuture<Void>> subjectLookups = new HashMap<>(); // guarded by this
    private volatile SchemaCache.Failure outage; // the last failure to reach the registry, or null

    public SchemaRegistry(NodeRuntime runtime, RegistryTransport transport) {
        this(runtime, transport, runtime::nowNs);
    }

    SchemaRegistry(NodeRuntime runtime, RegistryTransport transport, LongSupplier clockNs) {
        this.runtime = runtime;
        this.transport = transport;
        this.clockNs = clockNs;
        this.client = new RegistryClient(runtime, transport);
        this.threads = runtime.pool("braid-schema", THREADS, 10, new LinkedBlockingQueue<>());
    }

    /** Returns whether a schema is neither cached nor known to be unavailable. */
    @Override
    public synchronized boolean needsLoading(SchemaId id) {
        return cache.schema(id).isEmpty()
                && cache.failure(id).filter(this::isCurrent).isEmpty();
    }

    private boolean isCurrent(SchemaCache.Failure failure) {
        return clockNs.getAsLong() - failure.retryNs() < 0;
    }

    /**
     * Fetches and parses a schema if necessary. The future never fails, and completes on an internal thread, at the
     * latest after a bounded wait. {@link #decode} then reports any problem.
     */
    @Override
    public synchronized CompletableFuture<Void> load(SchemaId id) {
        return start(lookups, id, needsLoading(id), () -> lookUp(id));
    }

    /** Returns the known subjects of a schema, which may be outdated. */
    synchronized Optional<SchemaCache.Subjects> subjects(SchemaId id) {
        return cache.subjects(id);
    }

    synchronized boolean needsSubjects(SchemaId id) {
        return cache.subjects(id).filter(known -> isCurrent(known.denial())).isEmpty();
    }

    /** Like {@link #load} for the subjects of a schema. */
    synchronized CompletableFuture<Void> loadSubjects(SchemaId id) {
        return start(subjectLookups, id, needsSubjects(id), () -> lookUpSubjects(id));
    }

    private CompletableFuture<Void> start(
            Map<SchemaId, CompletableFuture<Void>> started, SchemaId id, boolean needed, Runnable lookup) {
        CompletableFuture<Void> running = started.get(id);
        if (running != null) {
            return running;
        }
        if (!needed || lookups.size() + subjectLookups.size() >= SchemaLimits.MAX_LOOKUPS) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = runtime.completeOnTimeout(
                new CompletableFuture<Void>(), null, transport.timeout().toMillis() + PARSING_MS);
        started.put(id, done);
        threads.execute(() -> {
            try {
                lookup.run();
            } finally {
                synchronized (this) {
                    started.remove(id);
                }
                done.complete(null);
            }
        });
        return done;
    }

    private void lookUp(SchemaId id) {
        SchemaCache.Failure failure = outage;
        if (failure == null || !isCurrent(failure)) { // otherwise each new id would wait for its own timeout
            try {
                SchemaCache.Schema schema = client.fetch(id, false);
                synchronized (this) {
                    cache.add(id, schema);
                }
                return;
            } catch (IOException e) {
                failure = onFailure(e);
            }
        }
        synchronized (this) {
            cache.add(id, failure);
        }
    }

    /** Keeps the known subjects if the lookup fails, so that one user's lookup cannot interrupt the other users. */
    private void lookUpSubjects(SchemaId id) {
        List<String> names = subjects(id).map(SchemaCache.Subjects::names).orElse(List.of());
        SchemaCache.Failure denial = outage;
        if (denial == null || !isCurrent(denial)) {
            try {
                names = client.subjectsOf(id);
                denial = new SchemaCache.Failure(
                        "schema " + id + " requires DESCRIBE permission on a topic that uses it",
                        clockNs.getAsLong() + RETRY_NS);
            } catch (IOException e) {
                denial = onFailure(e);
            }
        }
        synchronized (this) {
            cache.add(id, new SchemaCache.Subjects(names, denial));
        }
    }

    private SchemaCache.Failure onFailure(IOException cause) {
        SchemaCache.Failure failure = new SchemaCache.Failure(cause.getMessage(), clockNs.getAsLong() + RETRY_NS);
        if (cause instanceof RegistryClient.UnreachableException) {
            outage = failure;
        }
        return failure;
    }

    /** Converts a key or value to JSON with its cached schema, or returns the reason why that is not possible. */
    @Override
    public Decoded decode(Encoded data) {
        SchemaCache.Schema schema;
        synchronized (this) {
            schema = cache.schema(data.schema()).orElse(null);
            if (schema == null) {
                String reason = cache.failure(data.schema())
                        .map(SchemaCache.Failure::reason)
                        .orElse(NOT_LOADED);
                return Decoded.failed(data.schema(), Optional.empty(), reason);
            }
        }
        return Decoded.of(schema.parsed(), data);
    }
}
