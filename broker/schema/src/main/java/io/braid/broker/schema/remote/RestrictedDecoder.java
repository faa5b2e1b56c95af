package io.braid.broker.schema.remote;

import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.Encoded;
import io.braid.broker.schema.SchemaDecoder;
import io.braid.broker.schema.SchemaId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Decodes with only those schemas of a remote registry that one user may read. A user can put any schema id into a
 * record, and the node fetches that schema with its own credentials. Used by one thread at a time.
 */
public final class RestrictedDecoder implements SchemaDecoder {
    private static final int MAX_DECISIONS = 256;

    /** @param basis the retry time of the subjects that were checked, which identifies their lookup */
    private record Decision(long basis, boolean readable) {}

    private final SchemaRegistry registry;
    private final Predicate<List<String>> mayReadAny;
    private final LongSupplier permissionsVersion;
    private final Map<SchemaId, Decision> decisions = new HashMap<>();
    private long version;

    /**
     * @param mayReadAny whether the user may read one of some subjects
     * @param permissionsVersion changes whenever the user's permissions do
     */
    public RestrictedDecoder(
            SchemaRegistry registry, Predicate<List<String>> mayReadAny, LongSupplier permissionsVersion) {
        this.registry = registry;
        this.mayReadAny = mayReadAny;
        this.permissionsVersion = permissionsVersion;
    }

    @Override
    public boolean needsLoading(SchemaId id) {
        return mayRead(id) ? registry.needsLoading(id) : registry.needsSubjects(id);
    }

    @Override
    public CompletableFuture<Void> load(SchemaId id) {
        return CompletableFuture.allOf(registry.load(id), registry.loadSubjects(id));
    }

    @Override
    public Decoded decode(Encoded data) {
        if (mayRead(data.schema())) {
            return registry.decode(data);
        }
        String reason = registry.subjects(data.schema())
                .map(known -> known.denial().reason())
                .orElse(SchemaRegistry.NOT_LOADED);
        return Decoded.failed(data.schema(), Optional.empty(), reason);
    }

    private boolean mayRead(SchemaId id) {
        SchemaCache.Subjects subjects = registry.subjects(id).orElse(null);
        if (subjects == null) {
            return false;
        }
        long current = permissionsVersion.getAsLong();
        if (version != current || decisions.size() >= MAX_DECISIONS) {
            version = current;
            decisions.clear();
        }
        long basis = subjects.denial().retryNs();
        return decisions
                .compute(
                        id,
                        (same, old) -> old != null && old.basis() == basis
                                ? old
                                : new Decision(basis, mayReadAny.test(subjects.names())))
                .readable();
    }
}
