package io.braid.log.remote;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the objects that are read in append order at the same time. Such a scan returns to each block many times, so
 * the blocks of all admitted scans must fit in the cache together. The others wait in order. Thread-safe.
 */
final class ScanAdmission {
    private static final long IDLE_MS = 2_000;
    private static final long MAX_TURN_MS = 30_000;

    private static final class Scan {
        int blocks;
        long usedMs;
        long endMs = Long.MAX_VALUE;
    }

    private final Map<Object, Scan> scans = new LinkedHashMap<>();
    private final int maxBlocks;

    ScanAdmission(int maxBlocks) {
        this.maxBlocks = maxBlocks;
    }

    /** Returns whether a scan may download blocks. With 0 blocks, the call only keeps an existing scan alive. */
    synchronized boolean admit(Object object, int blocks, long nowMs) {
        scans.values().removeIf(scan -> nowMs - scan.usedMs > IDLE_MS || nowMs > scan.endMs);
        Scan own = blocks == 0 ? scans.get(object) : scans.computeIfAbsent(object, key -> new Scan());
        if (own == null) {
            return true;
        }
        own.blocks = Math.max(own.blocks, blocks);
        own.usedMs = nowMs;
        long before = scans.values().stream()
                .takeWhile(scan -> scan != own)
                .mapToLong(scan -> scan.blocks)
                .sum();
        boolean admitted = before == 0 || before + own.blocks <= maxBlocks;
        if (admitted) {
            own.endMs = Math.min(own.endMs, nowMs + MAX_TURN_MS);
        }
        return admitted;
    }

    synchronized void end(Object object) {
        scans.remove(object);
    }
}
