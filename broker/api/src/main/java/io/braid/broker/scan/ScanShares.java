package io.braid.broker.scan;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Divides the size of a response, and the work of scanning, among the logs of one pass. Each log gets a turn with an
 * equal share of the remainder, and those that used up their share then divide what the others have left. Used by one
 * thread at a time.
 */
final class ScanShares {
    /** The approximate number of log bytes that one pass scans at most, regardless of what it finds. */
    private static final long MAX_SCAN_BYTES = 32 << 20;

    /** An event loop starts no further turn after scanning and copying this much. */
    private static final int MAX_INLINE_BYTES = 128 << 10;

    /** Smaller turns would read more of the log than they return. */
    private static final int MIN_TURN_BYTES = 16 << 10;

    private final ArrayDeque<LogScan> turns;
    private final IntPredicate cover;
    private final int maxBytes;
    private int takenBytes;
    private long scannedBytes;

    /** The number of turns until every log has had the same number. */
    private int unserved;

    // The current turn.
    private int turnStart;
    private int turnEnd;
    private long turnScanEnd;
    private boolean rejected;

    /** @param cover reserves memory for the first batch, which may exceed {@code maxBytes} */
    ScanShares(List<LogScan> scans, int maxBytes, IntPredicate cover) {
        this.cover = cover;
        this.turns = new ArrayDeque<>(scans);
        this.maxBytes = maxBytes;
    }

    /** Runs the remaining turns. Returns false if a thread that may block must continue. */
    boolean read(boolean mayBlock) {
        while (!turns.isEmpty() && takenBytes < maxBytes && scannedBytes < MAX_SCAN_BYTES) {
            unserved = unserved == 0 ? turns.size() : unserved;
            turnStart = takenBytes;
            turnEnd = Math.min(maxBytes, takenBytes + Math.max(MIN_TURN_BYTES, (maxBytes - takenBytes) / unserved));
            turnScanEnd = scannedBytes + Math.max(MIN_TURN_BYTES, (MAX_SCAN_BYTES - scannedBytes) / unserved);
            rejected = false;
            if ((!mayBlock && takenBytes + scannedBytes > MAX_INLINE_BYTES)
                    || !turns.element().read(this, mayBlock)) {
                return false;
            }
            LogScan scan = turns.remove();
            unserved--;
            if (rejected && turnEnd == maxBytes) {
                break;
            }
            if (scan.canContinue() && (takenBytes > turnStart || takenBytes == 0)) {
                turns.add(scan);
            }
        }
        return true;
    }

    boolean turnContinues() {
        return !rejected && takenBytes < turnEnd && scannedBytes < turnScanEnd;
    }

    /** Returns the room that is left in this turn. */
    int turnBytes() {
        return turnEnd - takenBytes;
    }

    /** Returns false if the response's first batch needs memory that is not available now. */
    boolean hasMemoryFor(int bytes) {
        return takenBytes > 0 || cover.test(bytes);
    }

    /** Claims room for a batch. A turn's first batch may exceed its share, and a response's first batch any limit. */
    boolean tryTake(int bytes) {
        rejected = takenBytes > 0 && bytes > (takenBytes == turnStart ? maxBytes : turnEnd) - takenBytes;
        takenBytes += rejected ? 0 : bytes;
        return !rejected;
    }

    void onScanned(long bytes) {
        scannedBytes += bytes;
    }
}
