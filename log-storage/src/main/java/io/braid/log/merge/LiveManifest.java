package io.braid.log.merge;

import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.FileStep;
import io.braid.log.files.LogContext;
import io.braid.log.files.LogFiles;
import io.braid.log.sorted.ManifestFile;
import io.braid.log.sorted.SegmentManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * The manifest of an open log. Every addition or removal of a sorted segment goes through this class. Thread-safe;
 * changes block.
 */
public final class LiveManifest {
    private final LogFiles files;
    private final AtomicLong nextNumber = new AtomicLong(1);
    private final List<Path> rejected = new CopyOnWriteArrayList<>();
    private volatile SegmentManifest current = SegmentManifest.EMPTY;
    private volatile FileStep step = FileStep.NONE;

    public LiveManifest(LogContext context) {
        this.files = context.files();
    }

    /** Starts after recovery. */
    public void start(SegmentManifest recovered) {
        current = recovered;
        recovered.segments().forEach(listed -> rejected.remove(files.directory().resolve(listed.file())));
        nextNumber.accumulateAndGet(recovered.next(), Math::max);
    }

    /** Sets a test hook that is called after each file system change of a merge. */
    public void fileStep(FileStep told) {
        step = told;
    }

    FileStep step() {
        return step;
    }

    LogFiles files() {
        return files;
    }

    public SegmentManifest current() {
        return current;
    }

    /**
     * Allocates the number of the next sorted segment. Writes the manifest if it does not exist, so that from now on a
     * missing manifest indicates corruption.
     */
    synchronized int nextNumber() throws IOException {
        if (!Files.exists(files.manifest())) {
            ManifestFile.write(files, current, step);
        }
        return reserveNumber();
    }

    /** Like {@link #nextNumber}, but writes nothing, so the log may be closed. */
    int reserveNumber() {
        return Math.toIntExact(nextNumber.getAndIncrement());
    }

    /** Lists a new segment. After a failure, either manifest may be in effect, so the file stays until {@link #settle}. */
    synchronized void add(SegmentManifest.Sorted segment) throws IOException {
        try {
            change(now -> now.with(List.of(segment)));
        } catch (IOException | RuntimeException e) {
            rejected.add(files.directory().resolve(segment.file()));
            throw e;
        }
    }

    /** Returns whether no failed {@link #add} has left a file. Does not block. */
    boolean isSettled() {
        return rejected.isEmpty();
    }

    /** Deletes the files of failed additions, which would otherwise keep their records until the next recovery. */
    synchronized void settle() throws IOException {
        ManifestFile.write(files, current, step);
        for (Path file : rejected) {
            Files.deleteIfExists(file);
        }
        DurableFiles.force(files.directory());
        rejected.clear();
    }

    /**
     * Writes a changed manifest, which is in effect on return. If this method throws, either version may be in effect.
     */
    public synchronized void change(UnaryOperator<SegmentManifest> change) throws IOException {
        SegmentManifest next = change.apply(current);
        if (!next.equals(current)) {
            ManifestFile.write(files, next, step);
            current = next;
        }
    }
}
