package io.braid.broker.queue.core;

import io.braid.broker.share.DelayHeader;
import java.util.Arrays;

/**
 * The deliverable records in a range of offsets, as ascending items. An item is a run of consecutive records of one batch, or a single record
 * if it has a lane or a delay header. Filled by one thread, then read by the shard thread.
 */
public final class ScanResult {
    /** The lane of a record without order, the tenant outside a view, and the due time without a delay header. */
    public static final long NONE = 0;

    /** The due time of a malformed header. Any lower value is a negated due time that exceeds the topic's retention. */
    public static final long MALFORMED = DelayHeader.MALFORMED;

    private static final int OFFSET = 0;
    private static final int COUNT_AND_BYTES = 1;
    private static final int LANE = 2;
    private static final int TENANT = 3;
    private static final int DUE = 4;
    private static final int WIDTH = 5;

    private final Scan scan;
    private long[] items = new long[4 * WIDTH];
    private int size;
    private long endOffset;
    private long logStartOffset;
    private long expiryStamp;
    private boolean more;
    private String problem = "";

    public ScanResult(Scan scan) {
        this.scan = scan;
    }

    /** Appends an item whose records have an average size of {@code recordBytes}. */
    public void add(long offset, int count, int recordBytes, long lane, long tenant, long dueMs) {
        int at = size++ * WIDTH;
        if (at == items.length) {
            items = Arrays.copyOf(items, 4 * at);
        }
        items[at + OFFSET] = offset;
        items[at + COUNT_AND_BYTES] = ((long) count << Integer.SIZE) | recordBytes;
        items[at + LANE] = lane;
        items[at + TENANT] = tenant;
        items[at + DUE] = dueMs;
    }

    /** Appends the next record to the last item. */
    public void extendLast() {
        items[(size - 1) * WIDTH + COUNT_AND_BYTES] += 1L << Integer.SIZE;
    }

    /** Sets the stamp of the latest expiry of a view's records from the scan's start on. */
    public void expiryStamp(long stamp) {
        expiryStamp = stamp;
    }

    long expiryStamp() {
        return expiryStamp;
    }

    /** Describes an invalid delay header. */
    public void report(String message) {
        problem = message;
    }

    /**
     * Completes the result.
     *
     * @param hasMore whether a scan from {@code scannedTo} could already make progress
     */
    public ScanResult finish(long scannedTo, long logStart, boolean hasMore) {
        endOffset = scannedTo;
        logStartOffset = logStart;
        more = hasMore;
        return this;
    }

    public boolean isFull() {
        return size >= scan.maxItems();
    }

    public int size() {
        return size;
    }

    public String problem() {
        return problem;
    }

    Scan scan() {
        return scan;
    }

    long offset(int i) {
        return items[i * WIDTH + OFFSET];
    }

    long lastOffset(int i) {
        return offset(i) + count(i) - 1;
    }

    int count(int i) {
        return (int) (items[i * WIDTH + COUNT_AND_BYTES] >>> Integer.SIZE);
    }

    int recordBytes(int i) {
        return (int) items[i * WIDTH + COUNT_AND_BYTES];
    }

    long lane(int i) {
        return items[i * WIDTH + LANE];
    }

    long tenant(int i) {
        return items[i * WIDTH + TENANT];
    }

    long dueMs(int i) {
        return items[i * WIDTH + DUE];
    }

    /** Returns whether {@link DelayedSpans} is responsible for an item. A record with a lane waits in that lane instead. */
    boolean isUnorderedDelay(int i) {
        return dueMs(i) != NONE && lane(i) == NONE;
    }

    long endOffset() {
        return endOffset;
    }

    long logStartOffset() {
        return logStartOffset;
    }

    boolean hasMore() {
        return more;
    }

    long heapBytes() {
        return (long) Long.BYTES * items.length;
    }
}
