package io.braid.quorum.raft;

import io.braid.controller.state.MetadataState;
import io.braid.image.ClusterImage;
import io.braid.image.TopicFile;
import io.braid.log.disk.DurableFiles;
import io.braid.quorum.store.SnapshotFiles;
import io.braid.quorum.store.TopicDirectory;
import io.braid.quorum.store.TopicStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes snapshots of immutable states to Ratis's snapshot directory, on a dedicated thread. The caller serializes
 * the calls that count entries, and that load, request or take snapshots.
 */
final class SnapshotStorage extends SimpleStateMachineStorage {
    /** The minimum total size of the commands since the last snapshot that triggers a new one by size. */
    private static final long MIN_BYTES = 4 << 20;

    /** A quiet controller leaves no changes of this size in the log, because a restart after a crash would apply them again. */
    private static final long WORTH_AFTER_BURST_BYTES = 128 << 10;

    /** Replaying an entry costs at least as much as this many bytes of a large command. */
    private static final long ENTRY_COST_BYTES = 256;

    private static final long BURST_CHECK_MS = 5_000;

    private static final int RETAINED = 2;
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStorage.class);

    private final int entriesBetween;
    private final TopicStore topics;

    /** Keeps the writer out of the directory while Ratis replaces it. */
    private final Object directoryLock = new Object();

    private ScheduledExecutorService writer;
    private File directory;
    private long entriesSince;
    private long bytesSince;
    private long bytesSinceCheck;
    private long commandIndex = -1;
    private boolean levelRaised;
    private boolean hadTopicFiles;
    private volatile long loadedIndex = -1;
    private volatile boolean installing;
    private volatile RatisSnapshot latest;
    private boolean writing;
    private volatile long completed = -1;
    private volatile long newestBytes;
    private volatile boolean idle = true;

    /** The names of the topic files of the second newest snapshot. Owned by the writer. */
    private List<String> previousFiles = List.of();

    SnapshotStorage(int entriesBetween, TopicStore topics) {
        this.topics = topics;
        this.entriesBetween = entriesBetween;
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        super.init(storage);
        directory = storage.getStorageDir().getStateMachineDir();
        installing = false;
        loadedIndex = -1;
        commandIndex = -1;
        entriesSince = 0;
        bytesSince = 0;
        writer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "braid-metadata-snapshot");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Returns the snapshot that was loaded or written last, or null. */
    @Override
    public SingleFileSnapshotInfo getLatestSnapshot() {
        return latest;
    }

    /** Makes a received snapshot durable, and suspends the writer until {@link #load}. */
    void beforeInstalling() throws IOException {
        new RatisInstallation(directory.toPath().getParent()).prepare();
        synchronized (directoryLock) {
            installing = true;
        }
    }

    /** Does nothing. Ratis calls this on the apply thread at every opportunity; the writer thread cleans up instead. */
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}

    void onApplied(long index, int bytes, boolean raisedLevel) {
        commandIndex = index;
        levelRaised |= raisedLevel;
        entriesSince++;
        bytesSince += bytes;
        bytesSinceCheck += bytes;
    }

    /**
     * Returns whether replaying the entries since the latest snapshot would cost more than writing a new one, or would
     * need the decisions of an earlier level.
     */
    boolean due(ClusterImage image) {
        boolean migrated = image.hasTopicFiles() && !hadTopicFiles;
        boolean many = entriesSince >= entriesBetween || bytesSince >= Math.max(MIN_BYTES, newestBytes / 2);
        return !writing && ((many && !isDeferred()) || levelRaised || migrated);
    }

    /** A new snapshot would delete files and entries that a follower is about to need. */
    private boolean isDeferred() {
        return latest != null && bytesSince < latest.topicBytesInTransfer() / 2;
    }

    /** Runs a task periodically on the writer's thread. Ratis asks for snapshots only while it applies entries. */
    void scheduleBurstCheck(Runnable check) {
        var unused = writer.scheduleWithFixedDelay(check, BURST_CHECK_MS, BURST_CHECK_MS, TimeUnit.MILLISECONDS);
    }

    /** Returns whether the log has many changes since the latest snapshot, but few since the previous call. */
    boolean hasBurstEnded() {
        boolean quiet = bytesSinceCheck < WORTH_AFTER_BURST_BYTES / 16;
        bytesSinceCheck = 0;
        long costBytes = Math.max(bytesSince, entriesSince * ENTRY_COST_BYTES);
        return quiet && idle && costBytes >= Math.max(WORTH_AFTER_BURST_BYTES, newestBytes / 16) && !isDeferred();
    }

    /** Returns whether the level was raised while the writer was busy, and the writer has become idle. */
    boolean awaitsSnapshotOfLevel() {
        return levelRaised && idle;
    }

    /**
     * Starts writing the state, unless a snapshot has all applied commands, so that the next start replays none. Runs
     * after a snapshot in progress, which may be too old or may fail.
     */
    void requestLast(MetadataState state, TermIndex at) {
        long needed = commandIndex;
        if (needed >= 0 && !writer.isShutdown()) {
            writer.execute(() -> {
                if (latest == null || latest.getIndex() < needed) {
                    writeUnlessReplaced(state, at);
                }
            });
        }
    }

    /** Starts writing the state and returns immediately. */
    void request(MetadataState state, TermIndex at) {
        writing = true;
        hadTopicFiles |= state.image().hasTopicFiles();
        idle = false;
        levelRaised = false;
        entriesSince = 0;
        bytesSince = 0;
        writer.execute(() -> {
            completed = -1;
            try {
                writeUnlessReplaced(state, at);
            } finally {
                idle = true;
            }
        });
    }

    /**
     * Returns the index of a snapshot completed since the last call, or -1. Ignores a snapshot that is older than one
     * installed meanwhile, because Ratis requires the latest snapshot never to move backward.
     */
    long takeCompleted() {
        if (writing && idle) {
            writing = false;
            return completed > loadedIndex ? completed : -1;
        }
        return -1;
    }

    /** Returns whether the writer is busy, for tests. */
    boolean isWriting() {
        return !idle;
    }

    MetadataState load(SingleFileSnapshotInfo snapshot, ClusterImage replaced) throws IOException {
        Path file = snapshot.getFile().getPath();
        DurableFiles.force(directory.toPath().getParent()); // an installation has renamed the directory
        MetadataState state = SnapshotFiles.read(file, replaced, topics);
        newestBytes = Files.size(file);
        hadTopicFiles = state.image().hasTopicFiles();
        latest = new RatisSnapshot(snapshot.getFile(), snapshot.getTermIndex(), state.image(), topics);
        loadedIndex = snapshot.getIndex();
        installing = false;
        entriesSince = 0;
        bytesSince = 0;
        return state;
    }

    /** Waits a limited time for a snapshot in progress. */
    void close() {
        if (writer == null) {
            return;
        }
        writer.shutdown();
        try {
            writer.awaitTermination(30, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void writeUnlessReplaced(MetadataState state, TermIndex at) {
        synchronized (directoryLock) {
            if (!installing && at.getIndex() > loadedIndex) {
                write(state, at);
            }
        }
    }

    private void write(MetadataState state, TermIndex at) {
        Path unfinished = new File(directory, "unfinished-snapshot").toPath();
        try {
            long started = System.nanoTime();
            File target = getSnapshotFile(at.getTerm(), at.getIndex());
            long bytes = SnapshotFiles.write(state, unfinished, topics);
            MD5Hash md5 = MD5FileUtil.computeMd5ForFile(unfinished.toFile());
            MD5FileUtil.saveMD5File(target, md5);
            publish(unfinished, target.toPath());
            previousFiles = latestFiles();
            latest = new RatisSnapshot(new FileInfo(target.toPath(), md5), at, state.image(), topics);
            newestBytes = bytes;
            completed = at.getIndex();
            super.cleanupOldSnapshots(new SnapshotRetentionPolicy() {
                @Override
                public int getNumSnapshotsRetained() {
                    return RETAINED;
                }
            });

            LOG.debug(
                    "metadata snapshot index={} bytes={} ms={}",
                    at.getIndex(),
                    bytes,
                    (System.nanoTime() - started) / 1_000_000);
        } catch (IOException | RuntimeException e) {
            LOG.error("cannot write metadata snapshot index={}: {}; will retry later", at.getIndex(), e.toString());
            FileUtils.deletePathQuietly(unfinished); // frees its space, in case the disk is full
        }
        new TopicDirectory(topics, directory.toPath())
                .retainNames(Stream.concat(previousFiles.stream(), latestFiles().stream())
                        .toList());
    }

    private void publish(Path unfinished, Path target) throws IOException {
        Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
        try {
            DurableFiles.force(directory.toPath());
        } catch (IOException e) {
            // A failed snapshot loses its topic files, so the next start must not find it.
            FileUtils.deletePathQuietly(target);
            throw e;
        }
    }

    private List<String> latestFiles() {
        return latest == null
                ? List.of()
                : latest.topicFiles().stream().map(TopicFile::name).toList();
    }
}
