package io.braid.log.merge;

import io.braid.log.disk.CheckedProperties;
import io.braid.log.files.Preallocation;
import io.braid.log.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Stores since when each segment has had dead bytes, so that a restart does not postpone their erasure. Used by one background
 * thread at a time; blocks.
 */
final class DeadClocks {
    /** Retention changes the clocks in most scans, so a process writes them at most this often within the maximum age. */
    private static final int WRITES_PER_MAX_AGE = 64;

    private static final String DEAD = "dead.";
    private static final String COUNTED = "counted.";

    private final Path file;
    private final long intervalMs;
    /** The contents of the file, or null before the first use. */
    private Map<String, String> stored;

    private long nextWriteMs = Long.MIN_VALUE;
    private boolean scanned;

    DeadClocks(Path directory, long maxDeadAgeMs) {
        this.file = directory.resolve("dead-since");
        this.intervalMs = maxDeadAgeMs / WRITES_PER_MAX_AGE;
    }

    /** Returns the initial usage of a segment that this process has not scanned. */
    SegmentUsage restore(Segment segment) throws IOException {
        if (!scanned && stored().isEmpty()) {
            // A copied or restored log has no clocks, and its bytes may have been dead since their segment was sealed.
            return new SegmentUsage(-1, segment.info().sealedMs());
        }
        return new SegmentUsage(timeMs(DEAD + name(segment)), timeMs(COUNTED + name(segment)));
    }

    private long timeMs(String key) throws IOException {
        String value = stored().getOrDefault(key, "");
        return value.matches("\\d{1,18}") ? Long.parseLong(value) : -1;
    }

    private Map<String, String> stored() throws IOException {
        if (stored == null) {
            stored = CheckedProperties.readOrEmpty(file);
        }
        return stored;
    }

    /** Writes the clocks if they have changed. A full disk postpones that, because merges must continue. */
    void save(Map<Segment, SegmentUsage> usages, long nowMs) throws IOException {
        scanned = true;
        if (nowMs < nextWriteMs) {
            return;
        }
        Map<String, String> clocks = new HashMap<>();
        usages.forEach((segment, usage) -> {
            if (usage.deadSinceMs() >= 0) {
                clocks.put(DEAD + name(segment), Long.toString(usage.deadSinceMs()));
            } else if (!usage.isExact() && usage.countedMs() >= 0) {
                clocks.put(COUNTED + name(segment), Long.toString(usage.countedMs()));
            }
        });
        if (clocks.equals(stored())) {
            return;
        }
        try {
            CheckedProperties.write(file, clocks);
            stored = clocks;
            nextWriteMs = nowMs + intervalMs;
        } catch (IOException e) {
            if (!Preallocation.isNoSpace(e)) {
                throw e;
            }
        }
    }

    private static String name(Segment segment) {
        return segment.ordinal() + "-" + segment.info().rewrite();
    }
}
