package io.braid.client.producer;

/** A contiguous range of a batch's bytes within a chunk. Guarded by the producer's lock until the batch is closed. */
final class Run {
    final BufferChunk chunk;
    final int from;
    int end; // end of the written bytes
    int limit; // end of the reserved bytes
    Run next; // null in the last run

    Run(BufferChunk chunk, int from, int size) {
        this.chunk = chunk;
        this.from = from;
        this.end = from;
        this.limit = from + size;
        chunk.pin();
    }

    int size() {
        return end - from;
    }
}
