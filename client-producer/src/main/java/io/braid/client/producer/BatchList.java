package io.braid.client.producer;

/** An intrusive linked list of all batches that hold memory, in order of creation. Guarded by the producer's lock. */
final class BatchList {
    private Batch oldest;
    private Batch newest;

    boolean isEmpty() {
        return oldest == null;
    }

    /** Returns the oldest batch, or null if the list is empty. {@link Batch#nextAll} links to the others. */
    Batch oldest() {
        return oldest;
    }

    /** Returns the oldest batch whose result has not been reported, or null. */
    Batch oldestUnreported() {
        Batch batch = oldest;
        while (batch != null && batch.reported) {
            batch = batch.nextAll;
        }
        return batch;
    }

    void add(Batch batch) {
        batch.previousAll = newest;
        if (newest == null) {
            oldest = batch;
        } else {
            newest.nextAll = batch;
        }
        newest = batch;
    }

    void remove(Batch batch) {
        if (batch.previousAll == null) {
            oldest = batch.nextAll;
        } else {
            batch.previousAll.nextAll = batch.nextAll;
        }
        if (batch.nextAll == null) {
            newest = batch.previousAll;
        } else {
            batch.nextAll.previousAll = batch.previousAll;
        }
        batch.previousAll = null;
        batch.nextAll = null;
    }

    /** Replaces a batch with its halves. */
    void replace(Batch batch, BatchSplit.Halves halves) {
        Batch before = batch.previousAll;
        Batch after = batch.nextAll;
        halves.first().previousAll = before;
        halves.first().nextAll = halves.second();
        halves.second().previousAll = halves.first();
        halves.second().nextAll = after;
        if (before == null) {
            oldest = halves.first();
        } else {
            before.nextAll = halves.first();
        }
        if (after == null) {
            newest = halves.second();
        } else {
            after.previousAll = halves.second();
        }
    }
}
