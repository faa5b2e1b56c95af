package io.braid.log.damage;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.damage.SegmentCheck.Findings;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.IoTask;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.disk.SegmentStore;
import io.braid.log.entry.EntryHeader;
import io.braid.log.files.LogContext;
import io.braid.log.index.BatchLocation;
import io.braid.log.read.MissingOffsets;
import io.braid.log.segment.Segment;
import io.braid.log.table.FillerBatch;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * The known corruption in a log's local segments. Thread-safe.
 *
 * <p>Code that reads corrupt bytes only marks the file as {@linkplain io.braid.log.segment.SegmentFile#suspect suspect}. The log's
 * maintenance then seals the segment if necessary, and {@linkplain #check checks} the entire file. The findings last until the file
 * is patched, deleted or replaced. They are not stored, because the scrub finds them again after a restart.
 */
public final class LogDamage {
    /** The pause before a file that was suspected wrongly is checked again. */
    private static final long RECHECK_MS = 5000;

    private static final int DESCRIBED = 8;

    /** Runs a task while the log is neither closed nor truncated. */
    public interface WhileOpen {
        void run(IoTask task) throws IOException;
    }

    /** Durably marks the last offsets that partitions are about to give up. */
    public interface GivenUp {
        /** Also marks the holder, which is present if a segment gives up entire entries. */
        void mark(Map<PartitionKey, Long> lastOffsets, Optional<Segment> holder) throws IOException;
    }

    private final LogContext context;
    private final IntSupplier logTag;
    private final WhileOpen whileOpen;
    private final GivenUp givenUp;
    private final Map<Segment, Findings> found = new LinkedHashMap<>();
    /** Serializes checks and patches, so that a check cannot list a batch that was just patched. */
    private final Object checking = new Object();

    private Optional<String> loss = Optional.empty();
    private boolean lostEntries;
    private List<Segment> lossHolders = List.of();
    private boolean tablesComplete;
    private List<MissingOffsets> missing = List.of();
    private volatile boolean lacksRecords;
    private volatile boolean accepted;
    private volatile Segment checked;
    private volatile boolean changed;
    private volatile boolean beyondRepair;
    private volatile int noIntactLeaderEpoch = -1;
    private volatile boolean pointsTried;
    private volatile Runnable onRepair = () -> {};
    private Segment lastSuspect;
    private long lastSuspectMs;

    public LogDamage(LogContext context, IntSupplier logTag, WhileOpen whileOpen, GivenUp givenUp) {
        this.givenUp = givenUp;
        this.context = context;
        this.logTag = logTag;
        this.whileOpen = whileOpen;
    }

    /**
     * Sets the entries or state that the last recovery could not restore.
     *
     * @param entries whether the loss includes entries
     * @param holders the segments of all lost entries, or none if some have no segment
     * @param complete whether the tables include the lost entries, so that gaps in the offsets show the entire loss
     */
    public synchronized void onRecovered(
            Optional<String> lost, boolean entries, List<Segment> holders, boolean complete) {
        tablesComplete = complete;
        loss = lost;
        lostEntries = entries;
        lossHolders = holders;
    }

    /** Gives up the lost entries and segments, because an operator has chosen this log. The findings remain. */
    public synchronized void acceptLoss() {
        onRecovered(Optional.empty(), false, List.of(), tablesComplete);
        accepted = lacksRecords;
    }

    /** Returns whether the last recovery found entries missing before the log's end, and no operator has given them up. */
    public synchronized boolean hasGap() {
        return lostEntries;
    }

    /** Returns whether lost segments were given up since the last call. */
    public boolean takeAcceptance() {
        boolean any = accepted;
        if (any) {
            accepted = false;
        }
        return any;
    }

    /** Sets whether the log has lost segments whose offsets are not known yet. */
    public synchronized void awaitSearch(boolean needed) {
        lacksRecords = needed;
        missing = needed ? missing : List.of();
    }

    /** Sets the readable offsets that were in lost segments. */
    public synchronized void onSearched(List<MissingOffsets> offsets) {
        missing = offsets;
        if (offsets.isEmpty()) {
            lacksRecords = false;
            beyondRepair = false;
            changed = true;
            loss = tablesComplete ? Optional.empty() : loss;
        }
    }

    /** Returns whether lost segments may have held readable records. A copy or an upload of the log would hide that. */
    public boolean lacksRecords() {
        return lacksRecords;
    }

    /** See {@link #onRecovered}. */
    public synchronized boolean areTablesComplete() {
        return tablesComplete;
    }

    /** Retention deletes a segment only if none of its records is readable, which ends their loss. */
    private Optional<String> loss() {
        return !lossHolders.isEmpty() && lossHolders.stream().allMatch(Segment::isDeleted) ? Optional.empty() : loss;
    }

    public synchronized boolean isDamaged() {
        return loss().isPresent() || !missing.isEmpty() || !current().isEmpty();
    }

    /**
     * Returns whether the log must be repaired before it is copied. A log that lacks only the state of its deleted entries may be copied
     * once no replica can restore that state, because its shard could otherwise never regain its replicas.
     */
    public synchronized boolean preventsCopies() {
        return (loss().isPresent() && (lostEntries || !beyondRepair))
                || lacksRecords
                || !current().isEmpty();
    }

    /** Returns whether some corruption is outside batches, so that only an {@link EntryRepair} or a copy of another log repairs it. */
    public synchronized boolean needsCopy() {
        return loss().isPresent()
                || lacksRecords
                || current().values().stream().anyMatch(file -> file.batches().isEmpty());
    }

    /** Returns corrupt batches that {@link #patch} can replace. */
    public synchronized List<DamagedBatch> batches(int max) {
        return current().values().stream()
                .flatMap(file -> file.batches().stream())
                .limit(max)
                .toList();
    }

    synchronized List<Hole> holes() {
        return current().values().stream()
                .flatMap(file -> file.holes().stream())
                .toList();
    }

    /** Returns whether no segment is damaged or awaits the result of a check. */
    public boolean areIntact(List<Segment> segments) {
        return segments.stream().noneMatch(one -> one.file().isSuspect() || checked == one || isDamaged(one));
    }

    /** Names the first corrupt files and offsets in one line, which is empty if the log is not damaged. */
    public String describe() {
        return describe(LogDamage::storedName);
    }

    /** Like {@link #describe()}, with other names for the partitions. */
    public synchronized String describe(Function<PartitionKey, String> names) {
        List<String> parts = new ArrayList<>(loss().stream().toList());
        if (!missing.isEmpty()) {
            List<String> ranges = missing.stream()
                    .map(one -> new LostOffsets(one.partition(), one.first(), one.last()).describe(names))
                    .toList();
            parts.add("a segment is lost, so " + firstOf(ranges, ", ") + " are missing");
        }
        current()
                .forEach((segment, file) -> parts.add(segment.file().path().getFileName() + " at position "
                        + file.position() + ": " + describe(file, names)));
        return firstOf(parts, "; ");
    }

    private static String describe(Findings file, Function<PartitionKey, String> names) {
        List<String> affected =
                file.affected().stream().map(lost -> lost.describe(names)).toList();
        if (affected.isEmpty()) {
            return file.reason();
        }
        return (file.batches().isEmpty() ? file.reason() + ", so " : "") + firstOf(affected, ", ") + " are corrupt";
    }

    private static String storedName(PartitionKey key) {
        return key.topicId() + "-" + key.partition();
    }

    private static String firstOf(List<?> parts, String separator) {
        return parts.stream().limit(DESCRIBED).map(String::valueOf).collect(Collectors.joining(separator))
                + (parts.size() > DESCRIBED ? " and " + (parts.size() - DESCRIBED) + " more" : "");
    }

    public synchronized boolean isDamaged(Segment segment) {
        return found.containsKey(segment);
    }

    private Map<Segment, Findings> current() {
        found.keySet().removeIf(Segment::isDropped);
        return found;
    }

    /** Returns the check of a suspect segment, if it is due. */
    public Optional<IoTask> checkDue(Segment segment, long nowMs) {
        return segment.file().isSuspect() && segment.isSealed() && startsCheck(segment, nowMs)
                ? Optional.of(() -> check(segment))
                : Optional.empty();
    }

    private synchronized boolean startsCheck(Segment segment, long nowMs) {
        if (isDamaged(segment) || (segment == lastSuspect && Math.abs(nowMs - lastSuspectMs) < RECHECK_MS)) {
            return false;
        }
        lastSuspect = segment;
        lastSuspectMs = nowMs;
        return true;
    }

    /** Reads a sealed segment from the page cache and from the disk, either of which may be corrupt, and replaces its findings. Blocks. */
    public void check(Segment segment) throws IOException {
        synchronized (checking) {
            checked = segment;
            segment.file().clearSuspicion();
            Path path = segment.file().path();
            SegmentStore disk = new UncachedStore(context.directory().driver(), CompactionBudget.UNLIMITED);
            for (SegmentStore store : List.of(segment.file().store(), disk)) {
                SegmentCheck check = new SegmentCheck(store, path, logTag.getAsInt());
                if (!check.isIntact(segment)) {
                    onFound(segment, check.findings(segment));
                    checked = null;
                    return;
                }
            }
            onIntact(segment);
            checked = null;
        }
    }

    private synchronized void onFound(Segment segment, Findings file) {
        lastSuspect = null;
        segment.hasHoles(true);
        changed = true;
        if (!segment.isDropped() && !file.equals(found.put(segment, file))) {
            context.onCorruption(
                    segment.firstLsn(),
                    segment.endLsn(),
                    segment.file().path(),
                    file.position(),
                    describe(file, LogDamage::storedName));
        }
    }

    private synchronized void onIntact(Segment segment) {
        segment.hasHoles(false);
        boolean repaired = found.remove(segment) != null;
        segment.onIntact(repaired);
        if (repaired) {
            beyondRepair = false;
            changed = true;
            onRepair.run();
        }
    }

    /**
     * Durably replaces a corrupt batch. After a file's last patch, the file is checked again, which may reveal corruption between its
     * batches. Blocks.
     *
     * @param copy another replica's batch between position and limit; not modified
     * @return false if the copy is corrupt or is not this log's version of the batch, for example after a different compaction; true
     *     if the batch is no longer listed
     * @throws SegmentDeletedException if the log is closed or being truncated
     */
    public boolean patch(DamagedBatch batch, ByteBuffer copy) throws IOException {
        ByteBuffer bytes = copy.slice();
        if (bytes.remaining() != batch.at().sizeBytes() || !batch.at().isIntact(bytes, 0)) {
            return false;
        }
        return overwrite(batch, bytes, true);
    }

    /**
     * Gives up the records of a corrupt batch, and keeps its offsets. Returns whether it is no longer listed. Blocks.
     *
     * @param deleted whether the batch is below its log start offset, so that no client will read it
     */
    public boolean discard(DamagedBatch batch, boolean deleted) throws IOException {
        return (deleted || batch.hasReadableFiller()) && overwrite(batch, batch.filler(), false);
    }

    /**
     * Durably writes a hole's entries, and checks the file again. Returns whether that changed its holes. Blocks.
     *
     * @param unindexed for fillers: the last offsets that the segment's index lacks
     */
    boolean fill(HolePatch patch, Optional<Map<PartitionKey, Long>> unindexed) throws IOException {
        Segment segment = patch.hole().segment();
        List<Hole> before = holes();
        whileOpen.run(() -> {
            synchronized (checking) {
                if (isDamaged(segment) && !segment.isDropped()) {
                    Map<PartitionKey, Long> last = patch.givenUp();
                    unindexed.ifPresent(more -> more.forEach((key, offset) -> last.merge(key, offset, Math::max)));
                    givenUp.mark(last, unindexed.map(any -> segment));
                    patch.write(logTag.getAsInt());
                    segment.forgetFileCrc();
                    check(segment);
                }
            }
        });
        return !holes().equals(before);
    }

    /** Sets what runs when a corrupt segment is intact again. It must not block. */
    public void onRepair(Runnable action) {
        onRepair = action;
    }

    /** Returns whether a segment has turned out to be corrupt or repaired since the last call. */
    public boolean takeChange() {
        boolean any = changed;
        if (any) {
            changed = false;
        }
        return any;
    }

    /** Records whether the last attempt at a repair has found no intact copy. */
    public void beyondRepair(boolean failed) {
        beyondRepair = failed;
    }

    /** Records that a leader epoch has no leader, or a damaged one. */
    public void onNoIntactLeader(int leaderEpoch) {
        noIntactLeaderEpoch = leaderEpoch;
    }

    public boolean lacksIntactLeader(int leaderEpoch) {
        return noIntactLeaderEpoch == leaderEpoch;
    }

    /** Records that an attempt has found no repair in the restore points. */
    public void onPointsTried() {
        pointsTried = true;
    }

    /** Returns whether a restore point may yet return the lost entries. */
    public boolean awaitsPoints() {
        return !pointsTried && needsCopy();
    }

    public boolean isBeyondRepair() {
        return beyondRepair && isDamaged();
    }

    private boolean overwrite(DamagedBatch batch, ByteBuffer bytes, boolean isCopy) throws IOException {
        whileOpen.run(() -> {
            synchronized (checking) {
                Segment segment = segmentOf(batch).orElse(null);
                if (segment != null && (!isCopy || !segment.isCompacted() || resembles(segment, batch.at(), bytes))) {
                    if (FillerBatch.isMarker(bytes, 0)) {
                        givenUp.mark(Map.of(batch.partition(), batch.lastOffset()), Optional.empty());
                    }
                    write(segment, batch.at().position(), bytes);
                    if (!removeUnlessLast(segment, batch)) {
                        check(segment);
                    }
                }
            }
        });
        return segmentOf(batch).isEmpty();
    }

    /** An entry's header covers its batch's CRC, so a filler also needs a new checksum in an intact header. */
    private void write(Segment segment, long position, ByteBuffer batch) throws IOException {
        Path file = segment.file().path();
        if (FillerBatch.isFiller(batch) && !segment.isSorted() && !segment.isCompacted()) {
            ByteBuffer entry = ByteBuffer.allocate(EntryHeader.SIZE + batch.remaining());
            try (RangeReader reader = segment.file().store().open(file)) {
                reader.read(entry, position - EntryHeader.SIZE);
            }
            if (EntryHeader.plausible(entry.clear(), 0)
                    && EntryHeader.crcCoverage(entry, 0) == EntryHeader.SIZE + BatchHeader.CRC_COVERED_FROM
                    && EntryHeader.verifyCrc(entry, 0, new CRC32C())) {
                entry.put(EntryHeader.SIZE, batch, 0, batch.remaining());
                EntryHeader.restamp(entry, 0, logTag.getAsInt(), EntryHeader.forced(entry, 0), new CRC32C());
                DurableFiles.overwrite(file, position - EntryHeader.SIZE, entry);
                return;
            }
        }
        DurableFiles.overwrite(file, position, batch);
    }

    private synchronized Optional<Segment> segmentOf(DamagedBatch batch) {
        return current().keySet().stream()
                .filter(segment -> found.get(segment).batches().contains(batch))
                .findFirst();
    }

    /** Compares a copy with the remains of a compacted batch, because two replicas can keep different records of the same size. */
    private static boolean resembles(Segment segment, BatchLocation at, ByteBuffer copy) throws IOException {
        ByteBuffer own = ByteBuffer.allocate(at.sizeBytes());
        try (RangeReader reader = segment.file().store().open(segment.file().path())) {
            reader.read(own, at.position());
        }
        int covered = BatchHeader.CRC_COVERED_FROM;
        return BatchHeader.crc(own.clear(), 0) == BatchHeader.crc(copy, 0)
                || own.position(covered).equals(copy.duplicate().position(covered));
    }

    private synchronized boolean removeUnlessLast(Segment segment, DamagedBatch batch) {
        Findings file = found.get(segment);
        List<DamagedBatch> rest = file == null
                ? List.of()
                : file.batches().stream().filter(other -> !other.equals(batch)).toList();
        if (!rest.isEmpty()) {
            found.put(
                    segment,
                    new Findings(rest.get(0).at().position(), file.reason(), rest, List.of(), LostOffsets.of(rest)));
        }
        return !rest.isEmpty();
    }
}
