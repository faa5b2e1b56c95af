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
        link(newest, batch);
        link(batch, null);
    }

    void remove(Batch batch) {
        link(batch.previousAll, batch.nextAll);
        batch.previousAll = null;
        batch.nextAll = null;
    }

    /** Replaces a batch with its halves. */
    void replace(Batch batch, BatchSplit.Halves halves) {
        link(batch.previousAll, halves.first());
        link(halves.first(), halves.second());
        link(halves.second(), batch.nextAll);
    }

    /** Makes two batches neighbors. Null represents an end of the list. */
    private void link(Batch before, Batch after) {
        if (before == null) {
            oldest = after;
        } else {
            before.nextAll = after;
        }
        if (after == null) {
            newest = before;
        } else {
            after.previousAll = before;
        }
    }
}
