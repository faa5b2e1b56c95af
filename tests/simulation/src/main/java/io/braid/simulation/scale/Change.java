package io.braid.simulation.scale;

import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.quorum.message.RecordBatch;
import java.util.List;

/** An applied command and its effects. Immutable as long as callers do not modify {@link #delta}. */
final class Change {
    private final Command command;
    private final int entryBytes;
    private final Measured applying;
    private final ClusterImage before;
    private final ClusterImage after;
    private final List<MetadataRecord> records;
    private final byte[] delta;

    Change(
            Command command,
            int entryBytes,
            Measured applying,
            ClusterImage before,
            ClusterImage after,
            List<MetadataRecord> records) {
        this.command = command;
        this.entryBytes = entryBytes;
        this.applying = applying;
        this.before = before;
        this.after = after;
        this.records = List.copyOf(records);
        this.delta = new RecordBatch(before.version(), after.version(), records).encode();
    }

    Command command() {
        return command;
    }

    /** The size of the Raft entry. */
    int entryBytes() {
        return entryBytes;
    }

    /** The cost of applying the command. */
    Measured applying() {
        return applying;
    }

    ClusterImage before() {
        return before;
    }

    ClusterImage after() {
        return after;
    }

    List<MetadataRecord> records() {
        return records;
    }

    /** The records in the encoding that brokers receive. */
    byte[] delta() {
        return delta;
    }
}
