package io.braid.broker.group.store;

import io.braid.broker.config.key.CoordinatorKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.log.state.StateBudget;
import io.braid.protocol.limit.LogLimiter;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files, memory budget and limits that the stored offsets of all groups on a node share. Thread-safe. */
public final class OffsetStorage {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetStorage.class);
    private static final long LOG_INTERVAL_MS = 10_000;

    /** A group's offsets for a topic move to runs when there are more than this many. */
    public static final int HEAP_OFFSETS = 64;

    /** A group's offsets in further topics are {@code OverflowOffsets}. Lag metrics cover no group with more topics. */
    public static final int HEAP_TOPICS = 2000;

    private static final int CHECKPOINT_RECORDS = 50_000;

    /**
     * The thresholds and the disk limit. Only tests and the simulation change the thresholds.
     *
     * @param checkpointRecords the minimum number of stored offsets, and of new records, for a checkpoint
     */
    public record Limits(long maxDiskBytes, int heapOffsets, int heapTopics, int checkpointRecords) {
        public static Limits of(ConfigValues values) {
            return new Limits(
                    values.get(CoordinatorKeys.OFFSETS_MAX_DISK_BYTES), HEAP_OFFSETS, HEAP_TOPICS, CHECKPOINT_RECORDS);
        }
    }

    private final OffsetFiles.OfNode files;
    private final StateBudget budget;
    private final Limits limits;
    private final boolean servesRequests;
    private final AtomicLong diskBytes = new AtomicLong();
    private final AtomicLong rejections = new AtomicLong();
    private final LogLimiter warnings = new LogLimiter(LOG_INTERVAL_MS);

    public OffsetStorage(OffsetFiles.OfNode files, StateBudget budget, Limits limits) {
        this(files, budget, limits, true);
    }

    private OffsetStorage(OffsetFiles.OfNode files, StateBudget budget, Limits limits, boolean servesRequests) {
        this.servesRequests = servesRequests;
        this.files = files;
        this.budget = budget;
        this.limits = limits;
    }

    /** Returns the storage for followers. It shares the memory budget, but its runs never cause a commit to be rejected. */
    public OffsetStorage forFollowers() {
        return new OffsetStorage(files, budget, limits, false);
    }

    public boolean servesRequests() {
        return servesRequests;
    }

    public OffsetFiles.OfNode files() {
        return files;
    }

    public StateBudget budget() {
        return budget;
    }

    public Limits limits() {
        return limits;
    }

    /** Returns the size of the current runs. */
    public long diskBytes() {
        return diskBytes.get();
    }

    /** Returns the number of offsets that the disk limit has rejected. */
    public long rejections() {
        return rejections.get();
    }

    public void onCheckpointUnusable(Exception reason) {
        LOG.warn(
                "event=offset_checkpoint_unusable reason=\"{}\" action=\"none; the log is replayed\"",
                reason.toString());
    }

    public void addDiskBytes(long bytes) {
        diskBytes.addAndGet(bytes);
    }

    /**
     * Returns whether the disk limit admits a commit; a rejection is counted and logged. An existing offset can grow
     * only by its metadata, which is admitted up to twice the limit so that running consumers keep working.
     *
     * @param used the {@link #diskBytes} when the request started
     */
    public boolean admits(long used, boolean exists, boolean hasMetadata, long nowMs) {
        long maxDiskBytes = limits.maxDiskBytes();
        if (exists ? !hasMetadata || used / 2 < maxDiskBytes : used < maxDiskBytes) {
            return true;
        }

        long count = rejections.incrementAndGet();
        if (warnings.tryAcquire(nowMs)) {
            LOG.warn(
                    "event=offsets_disk_limit_reached used_bytes={} limit_bytes={} rejections={}"
                            + " action=\"delete unused groups, or raise {}\"",
                    used,
                    maxDiskBytes,
                    count,
                    CoordinatorKeys.OFFSETS_MAX_DISK_BYTES.name());
        }
        return false;
    }
}
