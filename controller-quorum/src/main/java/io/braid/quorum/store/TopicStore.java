package io.braid.quorum.store;

import io.braid.controller.state.TopicFileAccess;
import io.braid.image.ClusterImage;
import io.braid.image.CorruptTopicFileException;
import io.braid.image.StoredTopics;
import io.braid.image.TopicCache;
import io.braid.image.TopicFile;
import io.braid.log.disk.DurableFiles;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The working directory, row cache and background thread for a node's topic files. Nothing in the directory outlives the
 * process: a snapshot links its files into its own directory. Thread-safe.
 */
public final class TopicStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicStore.class);
    private static final long CLOSE_TIMEOUT_S = 10;
    private static final long MIN_COLLECTED_BYTES = 256 << 20;

    /**
     * The node's settings.
     *
     * @param flushTopics the number of storable topics on the heap that triggers a flush
     */
    public record Settings(int flushTopics, long cacheBytes) {
        public static final Settings DEFAULT = new Settings(100_000, 1 << 20);
    }

    private final NodeRuntime runtime;
    private final Path root;
    private final Path working;
    private final Settings settings;
    private final TopicCache cache;
    private final ScheduledThreadPoolExecutor background;
    private final AtomicInteger directories = new AtomicInteger();
    private final AtomicLong releasedBytes = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();

    /**
     * Deletes the working files of an earlier process. Creates no directory or thread until the first file.
     *
     * @param root the parent of the working directory
     * @param onCorrupt called on the thread that reads a corrupt page
     */
    public TopicStore(
            NodeRuntime runtime, Path root, Settings settings, Consumer<CorruptTopicFileException> onCorrupt) {
        this.runtime = runtime;
        this.root = root;
        this.working = root.resolve("working-topics");
        this.settings = settings;
        this.cache = new TopicCache(settings.cacheBytes(), onCorrupt);
        this.background = NodeRuntime.discarding(runtime.scheduler("braid-topic-files"));
        new TopicDirectory(this, working).close();
    }

    /** Returns an empty working directory, which the caller closes. */
    public TopicFileAccess temporaryFiles() {
        return newDirectory();
    }

    TopicDirectory newDirectory() {
        return new TopicDirectory(this, working.resolve(Integer.toString(directories.incrementAndGet())));
    }

    /** Returns the number of failed attempts to write topic files. */
    public long failures() {
        return failures.get();
    }

    /** Returns the total size of an image's topic files. */
    public static long fileBytes(ClusterImage image) {
        return image.storedTopics().stream()
                .mapToLong(stored -> stored.file().contents().limit())
                .sum();
    }

    public static List<TopicFile> files(ClusterImage image) {
        return image.storedTopics().stream().map(StoredTopics::file).toList();
    }

    public NodeRuntime runtime() {
        return runtime;
    }

    int flushTopics() {
        return settings.flushTopics();
    }

    public TopicCache cache() {
        return cache;
    }

    public void later(Runnable task, long delayMs) {
        var unused = background.schedule(
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException e) {
                        onFailed("update", e);
                    }
                },
                delayMs,
                TimeUnit.MILLISECONDS);
    }

    public void onFailed(String step, Exception cause) {
        failures.incrementAndGet();
        LOG.warn("event=topic_file_failed step={} directory=\"{}\" reason=\"{}\"", step, root, cause.toString());
    }

    void onReleased(long bytes) {
        releasedBytes.addAndGet(bytes);
    }

    /**
     * Returns the free disk space. A deleted file keeps its space until the garbage collector unmaps it, so this method
     * requests a collection once such files may exceed the free space.
     */
    long freeBytes() throws IOException {
        long free = Files.getFileStore(root).getUsableSpace();
        if (releasedBytes.get() > Math.max(MIN_COLLECTED_BYTES, free)) {
            releasedBytes.set(0);
            System.gc();
        }
        return free;
    }

    /** Waits for the background thread, and deletes the working files. Images stay readable. */
    @Override
    public void close() {
        background.shutdown();
        try {
            background.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        new TopicDirectory(this, working).close();
    }

    /** Links a working file to another path. Returns false if it has been deleted, or the file system has no hard links. */
    boolean link(String name, Path target) {
        try {
            for (Path directory : DurableFiles.list(working)) {
                if (Files.exists(directory.resolve(name))) {
                    Files.createLink(target, directory.resolve(name));
                    return true;
                }
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("cannot link topic file name={} reason={}", name, e.toString());
        }
        return false;
    }
}
