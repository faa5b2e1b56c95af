package io.braid.simulation;

import io.braid.controller.MetadataState;
import io.braid.controller.SnapshotCodec;

/**
 * A controller's durable state: its latest snapshot. The Raft log is fsynced, so later entries are replayed from it.
 */
final class ControllerDisk {
    private static final int SNAPSHOT_ENTRIES = 25;

    private MetadataState snapshot = MetadataState.EMPTY;
    private int index;

    void applied(int newIndex, MetadataState state) {
        if (newIndex - index >= SNAPSHOT_ENTRIES) {
            snapshot = state;
            index = newIndex;
        }
    }

    /** Loads the snapshot by encoding and decoding it, as if from a file. */
    MetadataState load() {
        if (index == 0) {
            return MetadataState.EMPTY;
        }
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(snapshot, decoder::accept);
        MetadataState loaded = decoder.finish();
        if (!loaded.equals(snapshot)) {
            throw new Violation(
                    "images converge", "the snapshot at index " + index + " changed in an encoding round trip");
        }
        return loaded;
    }

    int index() {
        return index;
    }
}
