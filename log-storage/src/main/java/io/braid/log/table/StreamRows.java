package io.braid.log.table;

import java.util.Arrays;
import java.util.BitSet;

/**
 * The {@link StreamState} of the cached partitions, by row number. Snapshots share its chunks until the next write. A log without
 * streams has no chunks. Owned by the shard thread.
 */
final class StreamRows {
    private static final int CHUNK_ROWS = 256;
    private static final StreamState[][] NO_CHUNKS = {};

    private StreamState[][] chunks = NO_CHUNKS;
    /** The chunks that no snapshot has. */
    private final BitSet owned = new BitSet();

    private long heapBytes;

    StreamState get(int row) {
        return get(chunks, row);
    }

    static StreamState get(StreamState[][] snapshot, int row) {
        int chunk = row / CHUNK_ROWS;
        StreamState state =
                chunk < snapshot.length && snapshot[chunk] != null ? snapshot[chunk][row % CHUNK_ROWS] : null;
        return state == null ? StreamState.NONE : state;
    }

    void set(int row, StreamState state) {
        StreamState old = get(row);
        if (old.isNone() && state.isNone()) {
            return;
        }
        int chunk = row / CHUNK_ROWS;
        if (chunk >= chunks.length) {
            chunks = Arrays.copyOf(chunks, chunk + 1);
        }
        if (!owned.get(chunk)) {
            chunks[chunk] = chunks[chunk] == null ? new StreamState[CHUNK_ROWS] : chunks[chunk].clone();
            owned.set(chunk);
        }
        chunks[chunk][row % CHUNK_ROWS] = state;
        heapBytes += state.heapBytes() - old.heapBytes();
    }

    /** Releases the chunks above a row limit, which must have no states. */
    void truncate(int limit) {
        chunks = Arrays.copyOf(chunks, Math.min(chunks.length, (limit + CHUNK_ROWS - 1) / CHUNK_ROWS));
        owned.clear();
    }

    StreamState[][] snapshot() {
        owned.clear();
        return chunks.length == 0 ? NO_CHUNKS : chunks.clone();
    }

    long heapBytes() {
        return heapBytes;
    }
}
