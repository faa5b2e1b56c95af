package io.braid.broker.group;

import io.braid.broker.coordinator.Computation;
import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.store.OffsetChanges;
import io.braid.broker.group.store.OffsetFiles;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.broker.group.store.OverflowKey;
import io.braid.broker.group.store.OverflowValue;
import io.braid.log.state.StateBudget;
import io.braid.log.state.StateRuns;
import io.braid.log.state.StateValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The values of one core's {@link StoredOffsets}: recent changes on the heap, and all others in runs. The runs are
 * derived from the log. They may hold uncommitted values, so a new core opens only those that a checkpoint names.
 *
 * <p>The pages decide which offsets exist, so runs need no tombstones. The values of removed offsets stay in the runs
 * until there are enough of them for a full merge. The same runs hold the {@link OverflowOffsets}, which have tombstones
 * instead of pages. Owned by the core's thread, which never reads or writes a run.
 */
public final class OffsetStore {
    /** The interval at which a store with many changes checks whether the node needs their memory. */
    private static final long POLL_MS = 250;

    /** The time without a commit after which many changes are flushed, so that polling stops. */
    private static final long IDLE_MS = 60_000;

    /** Changes up to this fraction of the node's budget stay on the heap, so that small groups need no file. */
    private static final int RESIDENT_SHARE = 1024;

    /** Commits never wait for a flush while the changes are smaller than this. */
    private static final long MIN_BEHIND_BYTES = 256 << 10;

    /** A number of hidden entries that makes a flush merge all runs. */
    private static final long ALL_ENTRIES = Long.MAX_VALUE / 8;

    /** This many changes to overflows start a flush, because an {@link OverflowView} copies them on the core's thread. */
    private static final int MAX_OVERFLOW_CHANGES = 65_536;

    /** Encodes a checkpoint, given the runs after its flush and the growth of each overflow in that flush. */
    @FunctionalInterface
    public interface CheckpointEncoder {
        byte[] encode(List<Long> runs, Map<Long, Long> overflowGrowth);
    }

    private final OffsetStorage storage;
    private final OffsetFiles files;
    private final Long2ObjectHashMap<OffsetPage> pages = new Long2ObjectHashMap<>(8, 0.65f, false);
    private final Set<OverflowOffsets> overflows = new LinkedHashSet<>();
    private final StateValue buffer = new StateValue();
    private OffsetChanges changes = new OffsetChanges();
    private StateRuns runs = StateRuns.NONE;

    // The changes that are being written, or null.
    private OffsetChanges flushing;

    // Null until the first page is created.
    private StateBudget.Account account;

    private List<Long> checkpointRuns = List.of();
    private boolean checkpointWasteful;
    private long nextPageId;
    private long offsets;
    private long overflowOffsets;
    private boolean overflowMayBeEmpty;
    private long removedSinceMerge;
    private boolean changedSincePoll;
    private long changedMs;

    public OffsetStore(OffsetStorage storage, OffsetFiles files) {
        this.storage = storage;
        this.files = files;
    }

    public OffsetStorage storage() {
        return storage;
    }

    public OffsetFiles files() {
        return files;
    }

    public long offsets() {
        return offsets + overflowOffsets;
    }

    public int pageCount() {
        return pages.size();
    }

    // ---- offsets

    OffsetPage newPage(int firstPartition) {
        OffsetPage page = new OffsetPage(nextPageId++, firstPartition);
        add(page);
        return page;
    }

    void add(OffsetPage page) {
        openAccount();
        pages.put(page.id(), page);
        offsets += page.present().cardinality();
    }

    private void openAccount() {
        account = account == null ? storage.budget().open() : account;
    }

    /** Stores an offset, and returns whether the slot was empty. */
    boolean put(OffsetPage page, int slot, CommittedOffset offset) {
        boolean added = !page.present().get(slot);
        page.present().set(slot);
        page.cover(offset);
        changes.put(page.key(slot), offset);
        changedSincePoll = true;
        offsets += added ? 1 : 0;
        return added;
    }

    /** Stores a value or a tombstone in an overflow. */
    void put(OverflowOffsets overflow, OverflowKey key, byte[] value) {
        overflowOffsets -= overflow.size();
        overflow.onChanged(changes.put(key, value), value);
        overflowOffsets += overflow.size();
        overflowMayBeEmpty |= overflow.mayBeEmpty();
        removedSinceMerge += OverflowValue.exists(value) ? 0 : 1;
        changedSincePoll = true;
    }

    /** Removes an existing offset. The page cannot be used again after its last offset is removed. */
    void remove(OffsetPage page, int slot) {
        page.present().clear(slot);
        changes.remove(page.key(slot));
        offsets--;
        removedSinceMerge++;
        if (page.present().isEmpty()) {
            pages.remove(page.id());
        }
    }

    /** Removes a page with all its offsets. */
    void drop(OffsetPage page) {
        int count = page.present().cardinality();
        offsets -= count;
        removedSinceMerge += count;
        page.present().clear();
        pages.remove(page.id());
    }

    /** Returns the oldest changes that the runs lack. They link to all later changes, including future ones. */
    OffsetChanges unflushed() {
        return flushing == null ? changes : flushing;
    }

    /** Returns the current runs, which the caller must release. */
    StateRuns shareRuns() {
        try {
            return runs.share();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- overflows

    OverflowOffsets newOverflow(String groupId) {
        return addOverflow(groupId, ++nextPageId, 0);
    }

    OverflowOffsets addOverflow(String groupId, long id, long size) {
        openAccount();
        OverflowOffsets overflow = new OverflowOffsets(groupId, id, size, this);
        overflows.add(overflow);
        overflowOffsets += size;
        return overflow;
    }

    /** Forgets an overflow whose offsets have all been removed. */
    void dropOverflow(OverflowOffsets overflow) {
        overflows.remove(overflow);
        overflowOffsets -= overflow.size();
    }

    public boolean contains(OverflowOffsets overflow) {
        return overflows.contains(overflow);
    }

    /** Returns the overflows of all groups. The set is not a copy. */
    public Set<OverflowOffsets> overflows() {
        return overflows;
    }

    /** Returns the sum of {@link OverflowOffsets#size}. */
    long overflowOffsets() {
        return overflowOffsets;
    }

    /** Returns a reusable buffer for encoding a value. */
    StateValue buffer() {
        return buffer;
    }

    private void recountOverflows(GroupState state, Map<Long, Long> growth) {
        for (OverflowOffsets overflow : List.copyOf(overflows)) {
            overflowOffsets -= overflow.size();
            overflow.onFlushed(growth.getOrDefault(overflow.id(), 0L));
            overflowOffsets += overflow.size();
            overflowMayBeEmpty |= overflow.mayBeEmpty();
            if (overflow.size() == 0) {
                state.endOverflow(overflow, List.of());
            }
        }
    }

    // ---- flushing

    public boolean isFlushing() {
        return flushing != null;
    }

    /** Returns whether commits and replay must wait for the running flush, to keep the node within its budget. */
    public boolean isBehind() {
        return flushing != null && changes.bytes() > MIN_BEHIND_BYTES && isNodeBehind();
    }

    private boolean isNodeBehind() {
        return storage.budget().unflushedBytes() > storage.budget().limitBytes() / 2;
    }

    private boolean hasManyChanges() {
        return changes.bytes() > storage.budget().limitBytes() / RESIDENT_SHARE;
    }

    /** Returns when {@link #poll} must run next, given the time of its last run. */
    public long nextMs(long polledMs) {
        return flushing == null && hasManyChanges() ? polledMs + POLL_MS : DeadlineHeap.NEVER;
    }

    /** Reports the store's memory to the node's budget, and starts a flush if one is due. */
    public void poll(long nowMs, Consumer<Computation<GroupRequest>> background) {
        if (account == null) {
            return;
        }
        changedMs = changedSincePoll ? nowMs : changedMs;
        changedSincePoll = false;
        report();
        if (flushing != null) {
            return;
        }

        boolean merges = 2 * removedSinceMerge > offsets();
        boolean due = hasManyChanges() && (account.shouldFlush() || isNodeBehind() || nowMs - changedMs >= IDLE_MS);
        boolean overflowDue =
                overflowMayBeEmpty || (storage.servesRequests() && changes.overflowSize() >= MAX_OVERFLOW_CHANGES);
        if (due || overflowDue || (merges && runs.size() > 0)) {
            freeze();
            background.accept(flush(merges, null));
        }
    }

    private void report() {
        long bytes = changes.bytes() + (flushing == null ? 0 : flushing.bytes());
        account.report(bytes, flushing != null || hasManyChanges() ? bytes : 0, flushing != null, false);
    }

    /** Sets the current changes aside for a flush. No flush may be running. */
    public void freeze() {
        flushing = changes;
        changes = changes.freeze();
        overflows.forEach(OverflowOffsets::onFrozen);
        overflowMayBeEmpty = false;
        report();
    }

    /**
     * Returns the computation that writes the frozen changes.
     *
     * @param merges whether to merge all runs and omit the values of removed offsets
     * @param checkpoint encodes a checkpoint for the resulting runs, or is null
     */
    private Computation<GroupRequest> flush(boolean merges, CheckpointEncoder checkpoint) {
        OffsetChanges frozen = flushing;
        StateRuns.Filter filter = merges ? existingOffsets() : (key, value) -> true;
        removedSinceMerge = merges ? 0 : removedSinceMerge;
        checkpointWasteful = checkpoint == null && (checkpointWasteful || (merges && hasCheckpoint()));
        StateRuns before = shareRuns();

        return Computation.writing(() -> {
            StateRuns after = StateRuns.NONE;
            try {
                Map<Long, Long> growth = frozen.overflowGrowth(before);
                after = before.with(
                        frozen.sorted(), frozen.size(), merges ? ALL_ENTRIES : 0, filter, files, storage.budget());
                if (checkpoint != null) {
                    files.writeCheckpoint(checkpoint.encode(after.ids(), growth));
                }
                StateRuns written = after;
                return GroupRequest.internal(
                        context -> onFlushed(context, written, growth, checkpoint != null), error -> written.release());
            } catch (IOException e) {
                after.release();
                throw new UncheckedIOException("committed offsets could not be written to disk", e);
            } finally {
                before.release();
            }
        });
    }

    /** Returns a thread-safe filter that keeps the offsets that exist now. */
    private StateRuns.Filter existingOffsets() {
        Long2ObjectHashMap<BitSet> copies = new Long2ObjectHashMap<>();
        pages.forEachLong((id, page) -> copies.put(id, (BitSet) page.present().clone()));
        return (encoded, value) -> {
            if (encoded.part(0) != 0) {
                return true; // the key belongs to an overflow
            }
            long key = OffsetChanges.decodeKey(encoded);
            BitSet present = copies.get(key / OffsetPage.SLOTS);
            return present != null && present.get((int) (key % OffsetPage.SLOTS));
        };
    }

    private void onFlushed(DecisionContext context, StateRuns after, Map<Long, Long> growth, boolean checkpointed) {
        StateRuns before = runs;
        Set<Long> unused = new HashSet<>(before.ids());
        unused.addAll(checkpointRuns);
        runs = after;
        flushing = null;
        recountOverflows(context.state(), growth);
        checkpointRuns = checkpointed ? after.ids() : checkpointRuns;
        after.ids().forEach(unused::remove);
        checkpointRuns.forEach(unused::remove);
        storage.addDiskBytes(after.fileBytes() - before.fileBytes());

        context.compute(Computation.writing(() -> {
            try {
                before.release();
                files.deleteRuns(unused);
                return GroupRequest.NOTHING;
            } catch (IOException e) {
                throw new UncheckedIOException("an old run of committed offsets could not be deleted", e);
            }
        }));
    }

    // ---- checkpoints

    public boolean hasCheckpoint() {
        return !checkpointRuns.isEmpty();
    }

    /** Returns whether the checkpoint keeps runs on disk that a full merge has replaced. */
    public boolean isCheckpointWasteful() {
        return checkpointWasteful;
    }

    public long nextPageId() {
        return nextPageId;
    }

    public long removed() {
        return removedSinceMerge;
    }

    /** Returns the computation that writes the frozen changes, and then a checkpoint that names the resulting runs. */
    public Computation<GroupRequest> checkpoint(CheckpointEncoder encoder) {
        return flush(false, encoder);
    }

    /** Adopts the runs and counters of a checkpoint. */
    public void restore(StateRuns opened, long firstUnusedPageId, long removed) {
        openAccount();
        runs = opened;
        checkpointRuns = opened.ids();
        nextPageId = firstUnusedPageId;
        removedSinceMerge = removed;
        storage.addDiskBytes(opened.fileBytes());
    }

    /** Returns the store's memory and disk space to the node. */
    public void close() {
        if (account != null) {
            account.close();
            account = null;
        }
        storage.addDiskBytes(-runs.fileBytes());
        runs.release();
        runs = StateRuns.NONE;
    }
}
