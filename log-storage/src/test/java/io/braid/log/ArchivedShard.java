package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.archive.ArchiveDamage;
import io.braid.log.archive.ArchiveStatus;
import io.braid.log.archive.Leader;
import io.braid.log.catalog.ArchiveState;
import io.braid.log.compact.CompactionBudget;
import io.braid.log.compact.CompactionLimits;
import io.braid.log.compact.CompactionPolicy;
import io.braid.log.compact.CompactionScan;
import io.braid.log.compact.TopicCompaction;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryRun;
import io.braid.log.files.LogFiles;
import io.braid.log.inspect.LogInspection;
import io.braid.log.inspect.LogProblem;
import io.braid.log.inspect.LogVisitor;
import io.braid.log.read.EntryReader;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.RemoteSettings;
import io.braid.log.remote.RemoteStorage;
import io.braid.log.retention.LocalRetention;
import io.braid.log.retention.Retention;
import io.braid.log.retention.RetentionPolicy;
import io.braid.log.store.InterceptingStore;
import io.braid.log.store.MemoryStore;
import io.braid.log.store.MeteredStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreOperation;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** The real logs of one shard's replicas and their store, driven by one thread. */
final class ArchivedShard implements AutoCloseable {
    static final long TIERED = 7;
    static final long LOCAL = 8;
    static final long COMPACTED = 9;
    static final long ERASE_AFTER_MS = 200_000;
    static final long CHECK_INTERVAL_MS = 10_000;
    static final long CHECK_BYTES_PER_SECOND = 100_000;

    static final RetentionPolicy POLICY = new RetentionPolicy() {
        @Override
        public Retention of(Uuid topic) {
            return Retention.UNLIMITED;
        }

        @Override
        public Optional<LocalRetention> local(Uuid topic) {
            return Optional.of(
                    topic.getMostSignificantBits() == LOCAL ? LocalRetention.UNLIMITED : new LocalRetention(3000, -1));
        }
    };

    private static final CompactionPolicy COMPACTION = new CompactionPolicy() {
        @Override
        public Optional<TopicCompaction> of(Uuid topic) {
            return Optional.of(new TopicCompaction(0, 0, Long.MAX_VALUE, 0, 0))
                    .filter(any -> topic.getMostSignificantBits() == COMPACTED);
        }

        @Override
        public long version() {
            return 0;
        }
    };

    final MemoryStore store = new MemoryStore();
    final MeteredStore metered = new MeteredStore(NodeRuntime.SYSTEM, store);
    final List<Replica> replicas = new ArrayList<>();
    /** The former replicas, which run but receive no entries. */
    final List<Replica> removed = new ArrayList<>();

    /** Null to skip the retention checks. */
    RetentionPolicy policy = POLICY;

    Replica leader;
    int epoch;
    long nowMs = 1_000_000;

    private final Path root;
    private final boolean repairs;
    private long commitLsn;
    private long epochStartLsn;
    private int directories;

    ArchivedShard(Path root, int size, boolean compress) {
        this(root, size, compress, false);
    }

    /** @param repairs whether the replicas check the store often, and know that it is theirs even if it is empty */
    ArchivedShard(Path root, int size, boolean compress, boolean repairs) {
        this.repairs = repairs;
        this.root = root;
        for (int i = 0; i < size; i++) {
            replicas.add(new Replica(i, compress));
        }
        leader = replicas.get(0);
    }

    private List<Replica> running() {
        return Stream.concat(replicas.stream(), removed.stream()).toList();
    }

    private Path newDirectory() {
        return root.resolve("d" + directories++);
    }

    void enable() {
        replicas.forEach(replica -> replica.remote.allowArchives());
    }

    /** Appends on the leader without committing. */
    void append(Consumer<EntryBatch> entry) {
        EntryBatch entries = new EntryBatch();
        entry.accept(entries);
        leader.files.nowMs = nowMs;
        leader.files.append(entries);
    }

    void commit() throws IOException {
        for (Replica replica : replicas) {
            EntryReader reader = new EntryReader();
            while (replica.log().nextLsn() < leader.log().nextLsn()) {
                EntryRun run = reader.read(leader.log().entries(), replica.log().nextLsn(), 20_000, LogFixture.ALLOC);
                replica.log().appendReplicated(ByteBuffer.wrap(LogFixture.bytes(run.entries())), nowMs);
            }
        }
        commitLsn = leader.log().nextLsn();
        replicas.forEach(replica -> replica.log().onCommitted(commitLsn));
    }

    /** Elects a leader, which loses the previous one's uncommitted entries. */
    void elect(Replica next) throws IOException {
        leader.log().truncateTo(next.log().nextLsn(), nowMs);
        leader = next;
        epoch++;
        append(entries -> entries.addEpochStart(epoch));
        epochStartLsn = leader.log().nextLsn();
    }

    /** Loses all replicas, and elects one that left the shard earlier. */
    void electUncleanly(Replica stale) throws IOException {
        close();
        replicas.clear();
        replicas.add(stale);
        leader = stale;
        commitLsn = stale.log().nextLsn();
        elect(stale);
    }

    /** Lets time pass, and runs all work that is due. */
    void settle(long ms) throws IOException {
        nowMs += ms;
        if (policy != null) {
            replicas.forEach(replica -> replica.log().archive().policy(policy));
        }
        for (int idle = 0, round = 0; idle < 2; round++) {
            assertThat(round).as("rounds of background work").isLessThan(2000);
            idle = commitLsn == leader.log().nextLsn() ? idle + 1 : 0;
            commit();
            for (Replica replica : running()) {
                idle = replica.step() ? 0 : idle;
            }
        }
    }

    /** Waits for everything but the erase deadline. */
    void settle() throws IOException {
        for (int i = 0; i < 6; i++) {
            settle(5000);
        }
    }

    @Override
    public void close() throws IOException {
        for (Replica replica : running()) {
            replica.close();
        }
    }

    private final class SharedStore extends InterceptingStore {
        SharedStore() {
            super(metered);
        }

        @Override
        protected void intercept(StoreOperation operation, Request request) throws StoreException {
            request.send();
        }

        @Override
        public boolean allowsRefill() {
            return repairs;
        }
    }

    final class Replica implements Leader {
        final RemoteStorage remote;
        LogFixture files;

        /** Whether the log seals its rolled segments. */
        boolean maintains = true;

        /** A job that has taken its snapshots and runs in a later step. */
        private Runnable job;

        Replica(int id, boolean compress) {
            Path scratch = newDirectory();
            remote = new RemoteStorage(
                    NodeRuntime.SYSTEM,
                    new SharedStore(),
                    new RemoteSettings(
                            compress,
                            id == 0 ? 400_000 : 60_000,
                            1000,
                            0,
                            5000,
                            ERASE_AFTER_MS,
                            repairs ? CHECK_INTERVAL_MS : 86_400_000,
                            CHECK_BYTES_PER_SECOND),
                    () -> scratch,
                    () -> "cluster",
                    () -> nowMs);
            long segmentBytes = (192 + 64L * id) << 10;
            files = new LogFixture(
                    newDirectory(),
                    LogFixture.SMALL
                            .withSegmentBytes(segmentBytes, segmentBytes)
                            .withRemote(remote));
            files.countRecords();
            log().onCommitted(0);
        }

        SharedLog log() {
            return files.log;
        }

        Path directory() {
            return files.path.resolve("shards/0");
        }

        ArchiveStatus status() {
            return log().archive().status();
        }

        ArchiveDamage damage() {
            return log().archive().damage();
        }

        /** Returns the keys of the objects whose records the replica still has in its own segments. */
        List<String> objectsAboveFrontier() throws IOException {
            ArchiveState state = ArchiveState.read(new LogFiles(directory())).orElseThrow();
            return state.catalog().entries().stream()
                    .filter(entry -> !state.reads(entry))
                    .map(entry -> remote.keys(0).segment(entry.name()))
                    .toList();
        }

        /** Runs the started job or starts the next one, and returns false if there is none. */
        boolean step() throws IOException {
            files.nowMs = nowMs;
            log().rewriteBelow(commitLsn);
            if (maintains) {
                files.maintain();
            }
            if (job != null) {
                Runnable started = job;
                job = null;
                started.run();
                return true;
            }
            job = log().archive().poll(nowMs, this).orElse(null);
            return job != null;
        }

        void compact() throws IOException {
            Optional<CompactionScan> scan = log().compactionScan();
            try {
                if (scan.isPresent()) {
                    log().onCompacted(scan.get()
                            .run(COMPACTION, new CompactionLimits(1 << 16, 0.9), CompactionBudget.UNLIMITED, nowMs));
                }
            } catch (SegmentDeletedException | StoreException e) {
                // The cleaner tries again later.
            }
        }

        void close() throws IOException {
            files.close();
            remote.close();
        }

        /** Returns the files in which an inspection finds problems. */
        List<Path> corruptFiles() throws IOException {
            List<Path> found = new ArrayList<>();
            LogInspection.inspect(directory(), new LogVisitor() {
                @Override
                public void onProblem(LogProblem problem) {
                    found.add(problem.file());
                }
            });
            return found;
        }

        void kill() throws IOException {
            files.kill(newDirectory());
            onOpened();
        }

        /** Restarts after deleting the files whose names match. */
        void restartWithout(String regex) throws IOException {
            files.close();
            for (Path file : DurableFiles.list(directory())) {
                if (file.getFileName().toString().matches(regex)) {
                    Files.delete(file);
                }
            }
            files.open();
            onOpened();
        }

        /** Replaces the log with a copy of the leader's, and returns the size of that copy. */
        long replace() throws IOException {
            commit();
            return install(leader.log().keyIndex().addTo(leader.log().snapshot()));
        }

        /** Copies the leader's log as the target of a shard move, and then becomes the only replica. */
        void takeOver() throws IOException {
            Optional<LogSnapshot> snapshot = leader.log().snapshotForMove();
            if (snapshot.isEmpty()) {
                settle(0);
                snapshot = leader.log().snapshotForMove();
            }
            snapshot.orElseThrow().verify();
            install(snapshot.orElseThrow());
            replicas.remove(this);
            electUncleanly(this);
        }

        private long install(LogSnapshot snapshot) throws IOException {
            try (snapshot;
                    SnapshotInstall install = files.directory.install(0, snapshot.manifest())) {
                SnapshotCopy.all(snapshot, install);
                log().close();
                install.finish();
                files.reopen();
                onOpened();
                return snapshot.manifest().bytes();
            }
        }

        private void onOpened() throws IOException {
            assertThat(log().lostEntries()).isEmpty();
            log().onCommitted(commitLsn);
            if (leader == this) {
                elect(this);
            }
        }

        @Override
        public int epoch() {
            return leader == this && commitLsn >= epochStartLsn ? epoch : -1;
        }

        @Override
        public boolean allInSync() {
            return replicas.stream().allMatch(replica -> replica.log().archive().isCurrent());
        }

        @Override
        public void appendCut() {
            append(entries -> entries.addArchiveCut(epoch));
        }

        @Override
        public void appendCatalog(ObjectName name) {
            append(entries -> entries.addArchiveCatalog(name.epoch(), name.id(), epoch));
        }
    }
}
