package io.braid.broker.schema;

import java.util.concurrent.CompletableFuture;

/** Decodes keys and values. Call {@link #load} for a record's schema, and then {@link #decode}. Neither blocks. */
public interface SchemaDecoder {
    /** Returns false while no record can be decoded, which saves the caller from inspecting records. */
    default boolean isActive() {
        return true;
    }

    /** Returns true only if every schema describes JSON objects. */
    default boolean hasOnlyObjects() {
        return false;
    }

    /** Returns false to treat data with this id as unrelated binary data. */
    default boolean recognizes(SchemaId id) {
        return true;
    }

    boolean needsLoading(SchemaId id);

    /** Returns a future that completes after a bounded wait, and never fails. */
    CompletableFuture<Void> load(SchemaId id);

    Decoded decode(Encoded data);
}
