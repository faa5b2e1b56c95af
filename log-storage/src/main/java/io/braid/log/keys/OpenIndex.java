package io.braid.log.keys;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.IoSupplier;
import io.braid.log.disk.LogFullException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.remote.NotCachedException;
import io.braid.log.remote.RemoteWaits;
import io.braid.log.state.RunStore;
import io.braid.log.state.StateBudget;
import io.braid.log.state.StateRuns;
import io.braid.protocol.invariant.Invariants;
import io.braid.protocol.runtime.NodeClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.Uuid;

/**
 * The entries of one index: its runs, the tail that follows the log, and the topics with gaps. Thread-safe.
 *
 * <p>Every change holds {@link #lock} and publishes an immutable state, so a lookup that is caught up takes no lock.
 * Sorting and writing a tail holds only {@link #flushing}, which is acquired first.
 */
final class OpenIndex {
    private static final long MIN_TAIL_BYTES = 2 << 10;

    /** Twice this size must hold fewer entries than {@link TailOrder} can sort. */
    private static final long MAX_TAIL_BYTES = 16 << 20;

    /** How long a background step waits for the object store before it lets other shards proceed. */
    static final long STORE_WAIT_MS = 2000;

    /** One tail may use this fraction of the state budget. */
    private static final int TAIL_SHARE = 16;

    // Limits on the work that a restart repeats.
    private static final long MAX_UNFLUSHED_BYTES = 256 << 20;
    private static final long MAX_UNFLUSHED_MS = 30_000;
    private static final int MAX_UNFLUSHED_GAPS = 4096;
    private static final long IDLE_MS = 2_000;
    private static final long MIN_IDLE_FLUSH_BYTES = 64 << 10;

    /**
     * The parts that a lookup reads.
     *
     * @param tails the tail that receives entries, followed by one that is being written, if any
     * @param purges the number of times that an erasure has finished
     */
    record State(List<KeyRun> runs, List<HashRun> hashRuns, List<KeyTail> tails, long lsn, long purges) {}

    private final KeyFiles files;
    private final RunStore store;
    private final KeyHash hash;
    private final StateBudget.Account account;
    private final ReentrantLock flushing = new ReentrantLock();
    private final ReentrantLock lock = new ReentrantLock(true);
    private final List<Long> replaced = new ArrayList<>();
    private final TopicGaps gaps;
    private final LogFollower follower;

    private volatile State state;
    private final AtomicLong doubts;
    private volatile long horizon;
    private volatile boolean stopped;
    private volatile String corruption;
    private volatile boolean omitsCopies;
    private boolean closed;

    /** The LSN below which the entries are in runs, and that of the tail that is being written. */
    private long runsLsn;

    private long frozenLsn;

    /** Whether the runs have changed since the last commit. */
    private boolean runsChanged;

    private long committedLsn;
    private long committedBytesRead;

    /** The last time at which everything was committed, or 0 if that has just happened. */
    private long cleanMs;

    private long idleLsn;
    private long idleSinceMs;

    /** Opens a committed index. Blocks. */
    OpenIndex(KeyFiles files, KeyManifest manifest) throws IOException {
        this.files = files;
        this.store = files.store(this::onCorrupt);
        this.hash = new KeyHash(manifest.seed(), manifest.hashBits());
        List<KeyRun> runs = new ArrayList<>();
        List<HashRun> hashRuns = new ArrayList<>();
        try {
            for (long id : manifest.runs()) {
                runs.add(files.open(store, id, manifest.horizon()));
            }
            for (long id : manifest.hashRuns()) {
                hashRuns.add(new HashRun(StateRuns.open(store, List.of(id), files.budget())));
            }
            this.gaps = new TopicGaps(StateRuns.open(store, manifest.gaps(), files.budget()), store, files.budget());
        } catch (IOException | RuntimeException e) {
            runs.forEach(KeyRun::release);
            hashRuns.forEach(run -> run.file.release());
            throw e;
        }
        this.doubts = new AtomicLong(manifest.doubts());
        this.follower = new LogFollower(hash, gaps, manifest.lsn());
        this.account = files.budget().open();
        this.horizon = manifest.horizon();
        this.runsLsn = manifest.lsn();
        this.state =
                new State(List.copyOf(runs), List.copyOf(hashRuns), List.of(newTail(KeyTail.MIN_CAPACITY)), runsLsn, 0);
    }

    /** Creates an index that starts at the end of the log, with a gap for every topic that has records there. Blocks. */
    static OpenIndex create(KeyFiles files, LogContents log, int hashBits) throws IOException {
        StateRuns gaps = TopicGaps.ofAll(log.tables(), files.store(reason -> {}), files.budget());
        gaps.release();
        long seed = files.context().random().nextLong();
        OpenIndex index = new OpenIndex(
                files,
                new KeyManifest(0, seed, hashBits, log.endLsn(), log.endLsn(), 0, List.of(), List.of(), gaps.ids()));
        index.runsChanged = gaps.size() > 0;
        return index;
    }

    static SegmentDeletedException closedException() {
        return new SegmentDeletedException("the key index was closed");
    }

    KeyHash hash() {
        return hash;
    }

    List<KeyRun> runs() {
        return state.runs();
    }

    List<HashRun> hashRuns() {
        return state.hashRuns();
    }

    long purges() {
        return state.purges();
    }

    /**
     * Returns a count of the times at which the index may have missed a tombstone, because compaction could have removed it
     * first. A run or tail with a lower count may have the copy of a record that such a tombstone has deleted.
     */
    long doubts() {
        return doubts.get();
    }

    void addDoubt() {
        doubts.incrementAndGet();
    }

    /** Returns the vintage of entries that match the log now. */
    KeyRun.Vintage vintage() {
        return new KeyRun.Vintage(doubts(), files.context().clock().wallMs());
    }

    /** Returns whether a run may have kept a deleted record for as long as a segment may. */
    boolean isOverdue(KeyRun run) {
        return vintage().wallMs() - run.vintage.wallMs()
                >= files.context().config().rewrite().maxDeadAgeMs();
    }

    KeyTail newTail(int capacity) {
        return new KeyTail(capacity, vintage());
    }

    long lsn() {
        return state.lsn();
    }

    /** See {@link KeyManifest#horizon}. */
    long horizon() {
        return Math.max(horizon, lsn());
    }

    /** Returns why the index must be rebuilt, or null. */
    String corruption() {
        return corruption;
    }

    boolean isStopped() {
        return stopped;
    }

    long gapsAdded() {
        return gaps.added();
    }

    /** Returns a number that changes when a topic needs a build although no setting has changed since the last search. */
    long buildsNeeded() {
        return follower.unreadable() + gaps.expected();
    }

    StateBudget budget() {
        return files.budget();
    }

    /**
     * Runs a read that may wait for the object store. A wait that exceeds the limit throws {@link SegmentDeletedException}.
     *
     * @param maxWaitMs 0 to throw {@link NotCachedException} instead of waiting
     */
    <T> T read(long maxWaitMs, IoSupplier<T> read) throws IOException {
        if (stopped) {
            throw closedException();
        }
        NodeClock clock = files.context().clock();
        long endNs = clock.nowNs() + TimeUnit.MILLISECONDS.toNanos(maxWaitMs);
        return maxWaitMs == 0 ? read.get() : RemoteWaits.during(() -> stopped || clock.nowNs() - endNs > 0, read);
    }

    /** Returns the size in bytes at which a tail is written. */
    long tailLimit() {
        return Math.max(MIN_TAIL_BYTES, Math.min(MAX_TAIL_BYTES, files.budget().limitBytes() / TAIL_SHARE));
    }

    private <T> T locked(IoSupplier<T> change) throws IOException {
        lock.lock();
        try {
            if (closed) {
                throw closedException();
            }
            return change.get();
        } finally {
            lock.unlock();
        }
    }

    /** Returns a lookup, or null if the topic is not known to be complete, or the runs have just changed. */
    @SuppressWarnings("ReferenceEquality")
    KeyLookup tryLookup(Uuid topic, String header, boolean mayBlock) {
        Coverage proof = gaps.proof(topic);
        State current = state;
        try {
            return !serves(proof, header) || gaps.proof(topic) != proof
                    ? null
                    : new IndexLookup(this, current, topic, header, mayBlock);
        } catch (SegmentDeletedException e) {
            return null;
        }
    }

    private static boolean serves(Coverage proof, String header) {
        return proof != null
                && proof.keys()
                && (header.isEmpty() || proof.headers().contains(header));
    }

    /** Returns whether some topics were built without records that the log may have again. Any thread. */
    boolean isOutdatedBy(KeySnapshot log) {
        return gaps.hasProvisional() && !log.entries().lacksRecords();
    }

    /** Makes the topics of {@link #isOutdatedBy} incomplete. */
    void reopenProvisional() throws IOException {
        locked(() -> {
            gaps.reopenProvisional();
            return null;
        });
    }

    /** Makes a topic readable although its build has skipped lost segments. */
    void releaseProvisionally(TopicGaps.Claim claim) throws IOException {
        locked(() -> {
            gaps.releaseProvisionally(claim);
            return null;
        });
    }

    /** Returns a lookup, or null if the topic has a gap. Blocks. */
    KeyLookup lookup(Uuid topic, String header) throws IOException {
        KeyLookup found = tryLookup(topic, header, true);
        return found != null
                ? found
                : locked(() ->
                        serves(gaps.prove(topic), header) ? new IndexLookup(this, state, topic, header, true) : null);
    }

    /** Indexes the committed entries if they are few and recent. Returns whether the index has caught up. Never blocks. */
    boolean tryCatchUp(KeySnapshot log) throws IOException {
        if (lsn() < log.commitLsn() && lock.tryLock()) {
            try {
                locked(() -> readSlice(log, 2 * tailLimit(), false));
            } finally {
                lock.unlock();
            }
        }
        return lsn() >= log.commitLsn();
    }

    /**
     * Indexes committed entries, and returns whether the index has caught up. Blocks.
     *
     * @param forLookup true to wait neither for the object store nor, unless the tail is twice its limit, for a flush
     */
    boolean catchUp(KeySnapshot log, int maxSlices, boolean forLookup) throws IOException {
        long limit = forLookup ? 2 * tailLimit() : tailLimit();
        for (int i = 0; i < maxSlices && lsn() < log.commitLsn() && !stopped; i++) {
            if (!read(forLookup ? 0 : STORE_WAIT_MS, () -> locked(() -> readSlice(log, limit, true)))) {
                writeTail(limit);
            }
        }
        return lsn() >= log.commitLsn();
    }

    /** Returns false if the tail is full. */
    private boolean readSlice(KeySnapshot log, long limit, boolean mayBlock) throws IOException {
        KeyTail tail = state.tails().get(0);
        try {
            if (tail.usedBytes() < limit && follower.lsn() < log.commitLsn()) {
                log.requireCurrent();
                if (follower.lsn() < log.compacted().endLsn()) {
                    addDoubt();
                }
                follower.read(log, tail, limit, mayBlock);
            }
            return tail.usedBytes() < limit;
        } catch (CorruptBatchException e) {
            // A new index starts after the corruption, and builds each topic separately, so only the affected ones
            // fail.
            corruption = "the log is corrupt: " + e.getMessage();
            throw e;
        } finally {
            tail.publish();
            publish(state.runs(), state.tails());
        }
    }

    private void publish(List<KeyRun> runs, List<KeyTail> tails) {
        Invariants.checkOrder(state.lsn(), follower.lsn(), "the index never moves back in the log");
        Invariants.checkOrder(runsLsn, follower.lsn(), "the runs have only entries that the index has read");
        state = new State(runs, state.hashRuns(), tails, follower.lsn(), state.purges());
        long unflushed = 0;
        for (KeyTail tail : tails) {
            unflushed += tail.heapBytes();
        }
        long directories = 0;
        for (KeyRun run : runs) {
            directories += run.heapBytes();
        }
        account.report(unflushed + directories, unflushed, tails.size() > 1, false);
    }

    /** Writes the tail as a run if it has at least so many bytes. After a failure, repeats that write instead. */
    private void writeTail(long minBytes) throws IOException {
        flushing.lock();
        try {
            KeyTail frozen = locked(() -> freeze(minBytes));
            if (frozen != null) {
                KeyRun run = write(frozen, frozenLsn, false);
                locked(() -> {
                    runsLsn = frozenLsn;
                    swap(List.of(), run, state.tails().subList(0, 1));
                    return null;
                });
            }
        } finally {
            flushing.unlock();
        }
    }

    /** Returns the tail to write, or null. */
    private KeyTail freeze(long minBytes) {
        KeyTail tail = state.tails().get(0);
        if (state.tails().size() > 1) {
            return state.tails().get(1);
        }
        if (tail.size() == 0) {
            runsChanged |= runsLsn != follower.lsn();
            runsLsn = follower.lsn();
            publish(state.runs(), List.of(newTail(KeyTail.MIN_CAPACITY)));
        }
        if (tail.size() == 0 || tail.usedBytes() < minBytes) {
            return null;
        }
        frozenLsn = follower.lsn();
        KeyTail next = newTail(
                tail.usedBytes() >= tailLimit()
                        ? Math.max(KeyTail.MIN_CAPACITY, tail.capacity() / 2)
                        : KeyTail.MIN_CAPACITY);
        publish(state.runs(), List.of(next, tail));
        return tail;
    }

    /**
     * Writes a tail as a run that is not part of the index yet. A merge will soon compress it. It has copies only if the disk
     * then still has the space for merging all runs.
     */
    KeyRun write(KeyTail tail, long endLsn, boolean leavesHeadroom) throws IOException {
        if (leavesHeadroom && !files.hasSpace(0)) {
            throw files.noSpace();
        }
        boolean keepsCopies = files.hasSpace(2 * tail.usedBytes() + KeyRun.sum(runs(), run -> run.fileBytes));
        if (!keepsCopies && !omitsCopies) {
            reportDroppedCopies("new runs have no copies until the disk has space for merging all runs");
        }
        omitsCopies = !keepsCopies;
        return write(new KeyFiles.Plan(keepsCopies, false, leavesHeadroom, endLsn, tail.vintage), tail::writeTo);
    }

    /** Returns whether the disk has space for merging runs. A small merge always fits, so that tiny runs do not accumulate. */
    boolean fits(List<KeyRun> runs) throws IOException {
        long bytes = KeyRun.sum(runs, run -> run.fileBytes);
        return bytes < KeyRunWriter.CHECK_BYTES || files.hasSpace(bytes);
    }

    private void reportDroppedCopies(String reason) {
        files.context().events().onKeyIndexCopiesDropped(files.context().shard(), reason);
    }

    /** Writes a run, and caches its fences for non-blocking lookups. */
    private KeyRun write(KeyFiles.Plan plan, KeyRunWriter.Contents contents) throws IOException {
        KeyRun run = files.write(store, hash, plan, contents);
        try {
            run.cacheGroups();
            return run;
        } catch (IOException | RuntimeException e) {
            run.release();
            throw e;
        }
    }

    /**
     * Replaces runs with the entries that a filter keeps. Requires the maintenance lock.
     *
     * @param logEndLsn see {@link #replace}
     * @param mustDelete whether to drop all copies if the filter deletes some data, and the rest does not fit on the disk
     * @throws LogFullException if the merge must wait for free space
     */
    KeyRun merge(List<KeyRun> runs, RunMerge.Filter filter, KeyRun.Vintage vintage, long logEndLsn, boolean mustDelete)
            throws IOException {
        boolean fits = fits(runs);
        if (!fits && !(mustDelete && new RunMerge(runs, filter, this::isStopped).findsChange())) {
            throw files.noSpace();
        }
        KeyRun merged;
        try {
            merged = writeMerged(runs, filter, vintage, true);
        } catch (LogFullException e) {
            if (fits) {
                throw e; // The shortage is new, and may end before the next attempt.
            }
            merged = writeMerged(runs, filter, vintage, false);
            reportDroppedCopies("a merge had no space for the copies of " + merged.entries + " entries");
        }
        for (KeyRun run : runs) {
            merged.unpurged.addAll(run.unpurged);
        }
        replace(runs, merged, logEndLsn);
        return merged;
    }

    private KeyRun writeMerged(List<KeyRun> runs, RunMerge.Filter filter, KeyRun.Vintage vintage, boolean keepsCopies)
            throws IOException {
        long endLsn = runs.stream().mapToLong(run -> run.endLsn).max().orElseThrow();
        return write(
                new KeyFiles.Plan(keepsCopies, true, true, endLsn, vintage),
                new RunMerge(runs, filter, this::isStopped)::writeTo);
    }

    /** Makes the open lookups ignore their copies, because their runs may have erased records. */
    void onPurged() throws IOException {
        locked(() -> state = new State(state.runs(), state.hashRuns(), state.tails(), state.lsn(), state.purges() + 1));
    }

    /** Removes the runs of release 0.5.0. Each of their topics must have been built, or have a gap. */
    void removeHashRuns() throws IOException {
        locked(() -> {
            List<HashRun> removed = state.hashRuns();
            state = new State(state.runs(), List.of(), state.tails(), state.lsn(), state.purges());
            for (HashRun run : removed) {
                replaced.add(run.id());
                run.file.release();
            }
            runsChanged = true;
            return null;
        });
    }

    /**
     * Replaces runs with a new one.
     *
     * @param logEndLsn the end of the committed log contents that the new run depends on
     */
    void replace(List<KeyRun> old, KeyRun run, long logEndLsn) throws IOException {
        locked(() -> {
            horizon = Math.max(horizon, logEndLsn);
            swap(old, run, state.tails());
            return null;
        });
    }

    /** Has the index discarded if the log is truncated below an LSN. */
    void dependOn(long logEndLsn) throws IOException {
        locked(() -> horizon = Math.max(horizon, logEndLsn));
    }

    private void swap(List<KeyRun> old, KeyRun run, List<KeyTail> tails) {
        Invariants.check(state.runs().containsAll(old), "a run is replaced only once");
        List<KeyRun> removed = new ArrayList<>(old);
        List<KeyRun> kept = new ArrayList<>(state.runs());
        kept.removeAll(old);
        (run.entries == 0 ? removed : kept).add(run);
        publish(List.copyOf(kept), List.copyOf(tails));
        runsChanged = true;
        for (KeyRun gone : removed) {
            replaced.add(gone.id);
            gone.release();
        }
    }

    void addGap(Uuid topic) throws IOException {
        locked(() -> {
            gaps.add(topic);
            return null;
        });
    }

    /** See {@link TopicGaps#expect}. */
    void expect(Uuid topic, Set<String> headers) throws IOException {
        locked(() -> {
            gaps.expect(topic, headers);
            return null;
        });
    }

    List<Uuid> gapsAfter(Uuid topic, int limit) throws IOException {
        return locked(() -> gaps.after(topic, limit));
    }

    /** Starts to close a gap. From now on, the topic's batches are either indexed or revoke the claim. See {@link TopicGaps#claim}. */
    TopicGaps.Claim claim(Uuid topic, Coverage goal) throws IOException {
        return locked(() -> {
            follower.forget(topic);
            return gaps.claim(topic, follower.lsn(), goal);
        });
    }

    boolean holds(TopicGaps.Claim claim) throws IOException {
        return locked(() -> gaps.holds(claim));
    }

    Coverage coverage(Uuid topic) throws IOException {
        return locked(() -> gaps.coverage(topic));
    }

    /** Ends a claim. If the topic was built, its runs must have been added. */
    void release(TopicGaps.Claim claim, boolean built, long logEndLsn) throws IOException {
        locked(() -> {
            horizon = built ? Math.max(horizon, logEndLsn) : horizon;
            runsChanged |= built;
            gaps.release(claim, built);
            return null;
        });
    }

    /** Commits new runs. Also writes the tail if the budget requires it, the log is idle, or a restart would repeat much. */
    void flushIfDue(long nowMs) throws IOException {
        boolean tailDue = locked(() -> {
            if (follower.lsn() != idleLsn) {
                idleLsn = follower.lsn();
                idleSinceMs = nowMs;
            }
            boolean dirty = follower.lsn() != runsLsn
                    || unflushedGaps() > 0
                    || state.tails().get(0).heapBytes() > 0;
            long unflushedBytes = follower.bytesRead() - committedBytesRead;
            cleanMs = dirty && cleanMs != 0 ? cleanMs : nowMs;
            return dirty
                    && ((nowMs - idleSinceMs >= IDLE_MS && unflushedBytes >= MIN_IDLE_FLUSH_BYTES)
                            || nowMs - cleanMs >= MAX_UNFLUSHED_MS
                            || unflushedBytes >= MAX_UNFLUSHED_BYTES
                            || unflushedGaps() >= MAX_UNFLUSHED_GAPS
                            || account.shouldFlush());
        });
        if (tailDue || locked(() -> state.tails().get(0).usedBytes() >= tailLimit())) {
            writeTail(tailDue ? 1 : tailLimit());
        }
        if (locked(() -> tailDue || runsChanged)) {
            commit();
        }
    }

    /** An empty log has no directory, so the headers that lookups have requested there stay in memory. */
    private int unflushedGaps() {
        return horizon() == 0 ? 0 : gaps.unflushed();
    }

    /** Makes the runs and gaps durable. */
    void commit() throws IOException {
        record Parts(KeyManifest manifest, State state, List<Long> replaced) {}
        flushing.lock();
        try {
            Parts parts = locked(() -> {
                KeyManifest manifest = new KeyManifest(
                        0,
                        hash.seed(),
                        hash.bits(),
                        runsLsn,
                        Math.max(horizon, runsLsn),
                        doubts(),
                        state.runs().stream().map(run -> run.id).toList(),
                        state.hashRuns().stream().map(HashRun::id).toList(),
                        unflushedGaps() == 0 ? gaps.runIds() : gaps.flush(replaced::add));
                return new Parts(manifest, state, List.copyOf(replaced));
            });
            files.commit(parts.manifest(), parts.replaced());
            locked(() -> {
                runsChanged = !parts.state().runs().equals(state.runs())
                        || !parts.state().hashRuns().equals(state.hashRuns());
                if (committedLsn != parts.manifest().lsn()) {
                    committedLsn = parts.manifest().lsn();
                    committedBytesRead = follower.bytesRead();
                    cleanMs = 0;
                }
                return replaced.removeAll(parts.replaced());
            });
        } finally {
            flushing.unlock();
        }
    }

    /** Commits the runs, and durably deletes all other files. Returns false if some must stay. Requires the maintenance lock. */
    boolean deleteReplaced() throws IOException {
        flushing.lock();
        try {
            commit();
            return files.deleteUnnamed();
        } finally {
            flushing.unlock();
        }
    }

    /** Makes long work end soon. */
    void stop() {
        stopped = true;
    }

    /** Writes and commits everything. */
    void flush() throws IOException {
        flushing.lock();
        try {
            if (state.tails().size() > 1) {
                writeTail(1); // repeats a failed write
            }
            writeTail(1);
        } finally {
            flushing.unlock();
        }
        if (locked(() -> runsChanged || unflushedGaps() > 0)) {
            commit();
        }
    }

    /** Closes the files, once no lookup uses them. No build or merge may be running. Idempotent. */
    void close() {
        flushing.lock();
        lock.lock();
        try {
            if (!closed) {
                closed = true;
                gaps.close();
                account.close();
                state.runs().forEach(KeyRun::release);
                state.hashRuns().forEach(run -> run.file.release());
            }
        } finally {
            lock.unlock();
            flushing.unlock();
        }
    }

    void onCorrupt(String reason) {
        corruption = reason;
    }
}
