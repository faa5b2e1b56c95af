package io.braid.controller;

import io.braid.image.SchemaRecord;
import io.braid.image.SchemaTable;
import java.util.Optional;

/** Keeps new schema ids away from those that another registry may have assigned, because clients cache ids. Pure. */
public final class SchemaIds {
    /** At least twice the number of schemas that a source can register after its last copy or restore point. */
    static final int GAP = 1_000_000;

    /** Leaves ids for registrations even after an import of the highest id. */
    private static final int MAX_RESERVED = 2_000_000_000;

    private SchemaIds() {}

    /** Returns the record that skips all ids below {@code nextId}, if the table needs one. */
    static Optional<SchemaRecord> reserve(SchemaTable table, long nextId) {
        return nextId > table.nextId() && nextId <= MAX_RESERVED
                ? Optional.of(new SchemaRecord.IdsReserved((int) nextId))
                : Optional.empty();
    }

    /**
     * Returns the record that moves a table's new ids beyond a source's. A table that has already moved may stay far
     * below the source; otherwise two clusters that copy from each other would overtake each other forever.
     */
    public static Optional<SchemaRecord> avoid(SchemaTable table, int sourceNextId) {
        long lead = (long) table.nextId() - sourceNextId;
        boolean apart = lead >= GAP / 2 || (lead <= -GAP / 2 && table.nextId() > GAP);
        return apart ? Optional.empty() : reserve(table, (long) sourceNextId + GAP);
    }
}
