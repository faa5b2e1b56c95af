package io.braid.log;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.damage.LogDamage;
import io.braid.log.damage.SegmentCheck;
import io.braid.log.damage.UncachedStore;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.disk.SegmentStore;
import io.braid.log.entry.LogPosition;
import io.braid.log.files.LogContext;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.index.SegmentIndex;
import io.braid.log.keys.KeyIndex;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentSet;
import io.braid.log.sorted.IndexFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Reads a log's local files from the disk, so that corruption is found while another replica is intact. A <em>pass</em> verifies all
 * files. It starts at a random segment, so a log that is often reopened needs no stored position to cover all of them. Between passes,
 * each new segment is verified once. Used by one background thread; blocks.
 */
public final class LogScrub {
    private static final long FIRST_PASS_MS = 60_000;
    private static final long MIN_PAUSE_MS = 300_000;
    /** The pause between passes grows with the log, so that many small logs keep an idle disk almost idle. */
    private static final long PAUSE_MS_PER_MIB = 600_000;
    /** A step ends with the file that exceeds this size, so that large logs do not delay small ones for long. */
    private static final long STEP_BYTES = 32 << 20;

    private final LogContext context;
    private final LogDamage damage;
    private final Checkpoints checkpoints;
    private final KeyIndex keyIndex;
    private final LongSupplier flushedPosition;
    private final IntSupplier logTag;

    private final Deque<Segment> pending = new ArrayDeque<>();
    private final Set<Segment> verified = new HashSet<>();

    private final AtomicInteger requested = new AtomicInteger(-1);
    private int started = -1;
    private volatile int completed = -1;
    private volatile SegmentSet segments;
    private volatile boolean closed;
    private volatile long pendingBytes;

    /** The time at which the last pass started, or the log was opened. */
    private long startedMs;

    private long pauseMs = FIRST_PASS_MS;

    LogScrub(
            LogContext context,
            LogDamage damage,
            Checkpoints checkpoints,
            KeyIndex keyIndex,
            LongSupplier flushedPosition,
            IntSupplier logTag) {
        this.context = context;
        this.damage = damage;
        this.checkpoints = checkpoints;
        this.keyIndex = keyIndex;
        this.flushedPosition = flushedPosition;
        this.logTag = logTag;
        this.startedMs = nowMs();
    }

    private long nowMs() {
        return context.clock().nowNs() / 1_000_000;
    }

    /** Called on the shard thread after each recovery. */
    void start(SegmentSet recovered) {
        segments = recovered;
    }

    /** Ends the running step at its next read. Any thread. */
    void close() {
        closed = true;
    }

    /** Requests a pass for a version of the shard, and returns whether that is new. Any thread. */
    public boolean request(int version) {
        return requested.getAndAccumulate(version, Math::max) < version;
    }

    /** Returns whether a requested pass has yet to end. Any thread. */
    public boolean isRequested() {
        return requested.get() > completed;
    }

    /** Returns whether a pass has started after the request for a version, and no segment is corrupt. Any thread. */
    public boolean isVerified(int version) {
        return completed >= version && damage.areIntact(segments.withCompacted());
    }

    /** Returns the size of the segments that the running pass has yet to verify. Any thread. */
    public long pendingBytes() {
        return pendingBytes;
    }

    /**
     * Verifies the next files that are due, and reports any corruption to their owners.
     *
     * @param intervalMs the longest time between the starts of two passes
     * @return whether anything was due
     * @throws SegmentDeletedException if the log has changed or closed meanwhile; the next step continues
     */
    public boolean step(CompactionBudget budget, long intervalMs) throws IOException {
        SegmentSet set = segments;
        SegmentStore disk = new UncachedStore(context.directory().driver(), bytes -> {
            budget.spend(bytes);
            if (closed) {
                throw new SegmentDeletedException("the log of shard " + context.shard() + " was closed");
            }
        });
        pending.removeIf(Segment::isDropped); // A merge has verified the batches that it kept.
        verified.removeIf(Segment::isDropped);
        int version = requested.get();
        boolean startsPass =
                version > started || (pending.isEmpty() && nowMs() - startedMs >= Math.min(pauseMs, intervalMs));
        if (startsPass) {
            started = version;
            pending.clear();
            startPass(set);
            checkpoints.verify(disk);
            keyIndex.verify(disk);
        } else if (pending.isEmpty() && pauseMs != FIRST_PASS_MS) {
            set.withCompacted().stream()
                    .filter(segment -> segment.isSealed() && !segment.isDropped() && !verified.contains(segment))
                    .limit(1)
                    .forEach(pending::add);
        }
        boolean due = startsPass || !pending.isEmpty();
        for (long bytes = 0; bytes < STEP_BYTES && !pending.isEmpty(); ) {
            pendingBytes = pending.stream().mapToLong(Segment::endPosition).sum();
            Segment segment = pending.remove();
            bytes += segment.endPosition();
            if (segment.isSealed()) {
                verified.add(segment);
                verifySealed(segment, disk);
            } else {
                verifyFlushed(segment, disk);
            }
        }
        if (pending.isEmpty()) {
            completed = started;
        }
        pendingBytes = pending.stream().mapToLong(Segment::endPosition).sum();
        return due;
    }

    private void startPass(SegmentSet set) {
        List<Segment> all = set.withCompacted();
        Collections.rotate(all, context.random().nextInt(Math.max(1, all.size())));
        pending.addAll(all);
        startedMs = nowMs();
        pauseMs = Math.max(MIN_PAUSE_MS, (set.sizeBytes() >> 20) * PAUSE_MS_PER_MIB);
    }

    private void verifySealed(Segment segment, SegmentStore disk) throws IOException {
        boolean intact = new SegmentCheck(disk, segment.file().path(), logTag.getAsInt()).isIntact(segment);
        if (!segment.isDropped() && (!intact || damage.isDamaged(segment))) {
            damage.check(segment);
        }
        if (intact) { // Otherwise, a rebuilt index could omit batches.
            try (SegmentIndex index = IndexFile.open(disk, segment.file().path(), () -> {})) {
                index.verify();
            } catch (CorruptIndexException | NoSuchFileException e) {
                segment.onIndexCorrupt();
            }
        }
    }

    /** Verifies the flushed part of an unsealed segment. A concurrent truncation or seal only causes a needless check. */
    private void verifyFlushed(Segment segment, SegmentStore disk) throws IOException {
        long flushed = flushedPosition.getAsLong();
        long end = LogPosition.segment(flushed) > segment.ordinal()
                ? segment.endPosition()
                : LogPosition.position(flushed);
        if (LogPosition.segment(flushed) >= segment.ordinal()
                && !new SegmentCheck(disk, segment.file().path(), logTag.getAsInt())
                        .isIntact(segment.firstLsn(), end)) {
            segment.file().suspect();
        }
    }
}
