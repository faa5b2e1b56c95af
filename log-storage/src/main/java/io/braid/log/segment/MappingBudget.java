package io.braid.log.segment;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of mapped segments. The kernel limits the mappings of a process, and at that limit the JVM cannot
 * start a thread or grow its heap. A segment without a mapping is read with system calls. Thread-safe.
 */
public final class MappingBudget {
    private static final Logger LOG = LoggerFactory.getLogger(MappingBudget.class);

    public static final MappingBudget PROCESS = new MappingBudget();

    /** One mapping in this many is reserved for new segments, so that a scan of old data does not slow replication. */
    private static final int RESERVED_SHARE = 8;

    private int limit;
    private int mapped;
    private boolean reported;

    /** Leaves half of the kernel's limit to the JVM, Chronicle and the topic files. */
    private MappingBudget() {
        this(FileMapping.kernelLimit() / 2);
    }

    MappingBudget(int limit) {
        this.limit = limit;
    }

    /** Sets the limit for new mappings, and returns the previous limit. */
    public synchronized int limitTo(int mappings) {
        int previous = limit;
        limit = mappings;
        return previous;
    }

    /** Returns the number of mapped segments. */
    public synchronized int mapped() {
        return mapped;
    }

    /** Reserves a mapping, unless the limit is reached. */
    synchronized boolean tryAcquire(boolean newSegment) {
        if (mapped < (newSegment ? limit : limit - limit / RESERVED_SHARE)) {
            mapped++;
            return true;
        }
        if (!reported) {
            reported = true;
            LOG.warn(
                    "event=segment_mappings_exhausted mapped={} reason=\"further segments are read more slowly; raise"
                            + " vm.max_map_count or log.segment.bytes\"",
                    mapped);
        }
        return false;
    }

    synchronized void release() {
        mapped--;
    }

    /** Lowers the limit below the level at which the kernel refused, because each refusal costs a garbage collection. */
    synchronized void onRefused() {
        limit = Math.min(limit, mapped - mapped / RESERVED_SHARE);
    }
}
