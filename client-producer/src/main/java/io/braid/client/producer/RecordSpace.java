package io.braid.client.producer;

import java.util.Optional;

/**
 * Allocates space for records as runs of bytes in chunks that all partitions of a broker share. Guarded by the producer's lock.
 *
 * @param batchBytes the maximum total size of a batch's runs, unless a single record is larger
 */
record RecordSpace(BufferPool pool, int batchBytes) {
    private static final int MAX_RUN_BYTES = 16 << 10;

    /** Allocates the first run of a batch with exactly the given size. Returns null if memory is exhausted. */
    Run first(Lane lane, int size) {
        return newRun(lane, size, size);
    }

    /** Returns the batch's last run if the next record fits, or else a new run. Returns null if memory is exhausted. */
    Run next(Lane lane, Batch batch, int size) {
        Run run = batch.last;
        if (run.limit - run.end >= size) {
            return run;
        }
        if (run.chunk == lane.chunk && run.limit == run.chunk.used()) {
            int missing = size - (run.limit - run.end);
            if (missing <= run.chunk.room()) {
                run.chunk.take(missing);
                run.limit += missing;
                return run;
            }
        }
        int wanted = Math.max(size, Math.min(Math.min(batch.bytes, MAX_RUN_BYTES), batchBytes - batch.bytes));
        Run more = newRun(lane, size, wanted);
        if (more != null) {
            run.next = more;
            batch.last = more;
        }
        return more;
    }

    private Run newRun(Lane lane, int needed, int wanted) {
        if (lane.chunk == null || lane.chunk.room() < needed) {
            Optional<BufferChunk> chunk = pool.chunk(needed);
            if (chunk.isEmpty()) {
                return null;
            }
            leave(lane);
            lane.chunk = chunk.get();
        }
        int size = Math.min(wanted, lane.chunk.room());
        return new Run(lane.chunk, lane.chunk.take(size), size);
    }

    /** Stops writing to a lane's chunk. The chunk is freed once no batch has a run in it. */
    void leave(Lane lane) {
        if (lane.chunk != null) {
            pool.unpin(lane.chunk);
            lane.chunk = null;
        }
    }

    /** Releases the memory of a batch. */
    void release(Batch batch) {
        for (Run run = batch.first; run != null; run = run.next) {
            pool.unpin(run.chunk);
        }
        pool.uncharge(batch.chargedBytes);
        batch.chargedBytes = 0;
        if (batch.compressed != null) {
            batch.compressed.release();
            batch.compressed = null;
        }
    }
}
