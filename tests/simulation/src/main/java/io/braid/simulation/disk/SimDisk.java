package io.braid.simulation.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A machine's disk and page cache, and their faults. Only one thread may run at a time, and threads may switch inside an
 * operation only in the callback of {@link #useLatency}.
 */
public final class SimDisk {
    /** The directory that holds the files of a volume while it is not mounted. */
    public static final String UNMOUNTED = "/unmounted";

    private static final long UNLIMITED = 1L << 40;
    private static final int[] SURVIVAL_PERCENTS = {0, 30, 60, 90, 98};

    /** A fault that strikes in place of a change. */
    public enum Fault {
        /** The process dies: this and all later operations of its mount fail. */
        KILL,
        /** One change fails with an I/O error. */
        FAIL_ONCE,
        /** Like {@link #FAIL_ONCE}, but waits for the fsync of an active segment or a journal. */
        FAIL_FSYNC,
        /** All changes fail until the next mount. */
        FAIL,
        /** Another program takes all free space. */
        FILL
    }

    /** A fault of one read, which leaves the file intact. */
    public enum ReadFault {
        /** The read fails with an I/O error. */
        FAIL,
        /** The read returns a flipped bit. */
        CORRUPT
    }

    /** An operation that can be slow. */
    public enum Access {
        READ,
        WRITE,
        FSYNC
    }

    /** Delays an access. An interrupt ends the delay, and stays pending. */
    public interface Latency {
        void before(Access access) throws InterruptedException;
    }

    final SimDirectory root;
    private final RandomGenerator random;
    private final Consumer<String> trace;
    private SimFileSystem mounted;
    private long capacityBytes = UNLIMITED;
    private Fault fault;
    private int changesLeft;
    private boolean failed;
    private boolean wasFull;
    private ReadFault readFault;
    private int readsLeft;
    private boolean mappable;
    private Latency latency = access -> {};
    private Runnable onKilled = () -> {};

    /** Creates an empty disk, which describes each change to {@code trace}. */
    public SimDisk(RandomGenerator random, Consumer<String> trace) {
        this(new SimDirectory(), random, trace);
    }

    private SimDisk(SimDirectory root, RandomGenerator random, Consumer<String> trace) {
        this.root = root;
        this.random = random;
        this.trace = trace;
    }

    /** Returns the root directory for a new process. The paths and channels of earlier processes stop working. */
    public Path mount() {
        mounted = new SimFileSystem(this);
        fault = null;
        readFault = null;
        failed = false;
        wasFull = false;
        return mounted.getPath("/");
    }

    /** Returns the root directory for another program, which suffers no faults and does not disturb the process. */
    public Path inspect() {
        return new SimDisk(root, random, trace).mount();
    }

    /** Visits the path and the written pages of every file that is not {@link #UNMOUNTED}, without faults, delays or a mount. */
    public void forEachFile(BiConsumer<String, byte[]> visitor) {
        root.forEachFile("", (path, file) -> {
            if (!path.startsWith(UNMOUNTED)) {
                visitor.accept(path, file.writtenPages());
            }
        });
    }

    /** Like {@link #forEachFile}, for the files that are {@link #UNMOUNTED}. */
    public void forEachUnmountedFile(BiConsumer<String, byte[]> visitor) {
        root.forEachFile("", (path, file) -> {
            if (path.startsWith(UNMOUNTED)) {
                visitor.accept(path, file.writtenPages());
            }
        });
    }

    /** Returns false if the process has died. */
    public boolean isMounted() {
        return mounted != null;
    }

    boolean isMounted(SimFileSystem files) {
        return mounted == files;
    }

    /** Returns whether the current process has received an I/O error. */
    public boolean hasFailed() {
        return failed;
    }

    /** Records that another program has deleted files of the current process, which then receives I/O errors. */
    public void onFilesDeleted() {
        failed |= isMounted();
    }

    /** Returns whether a change of the current process has failed for lack of space. */
    public boolean wasFull() {
        return wasFull;
    }

    /** Schedules a fault after a number of successful changes, in place of any scheduled fault. */
    public void strikeAfter(int changes, Fault next) {
        fault = next;
        changesLeft = changes;
    }

    /** Schedules a read fault after a number of successful reads, in place of any scheduled read fault. */
    public void strikeAfterReads(int reads, ReadFault next) {
        readFault = next;
        readsLeft = reads;
    }

    /** Sets a callback that runs before each access. It may sleep while other threads use the disk or kill the process. */
    public void useLatency(Latency callback) {
        latency = callback;
    }

    public boolean uses(Latency callback) {
        return latency.equals(callback);
    }

    /**
     * Sets whether files can be mapped. A mapping is always resident and bypasses latency and read faults. Without mappings,
     * the log treats older data as cold.
     */
    public void useMappings(boolean enabled) {
        mappable = enabled;
    }

    public boolean isMappable() {
        return mappable;
    }

    /** Sets a callback that runs on the thread that {@link Fault#KILL} strikes, after the mount has stopped working. */
    public void onKilled(Runnable callback) {
        onKilled = callback;
    }

    /** Kills the process. The page cache survives. */
    public void kill() {
        mounted = null;
    }

    /** Kills the process, and loses a random part of everything that was not fsynced. */
    public void losePower() {
        loseCache(SURVIVAL_PERCENTS[random.nextInt(SURVIVAL_PERCENTS.length)]);
    }

    /** Like {@link #losePower}, and keeps this percentage of the changes that were not fsynced. */
    public void loseCache(int percent) {
        trace.accept("power loss, " + percent + "% survives");
        kill();
        root.losePower(() -> random.nextInt(100) < percent);
    }

    /** Leaves only this much free space. Deleting files frees more. */
    public void fill(long freeBytes) {
        trace.accept("free space drops to " + freeBytes);
        capacityBytes = root.usedBytes() + freeBytes;
    }

    public boolean isFilled() {
        return capacityBytes != UNLIMITED;
    }

    /** Restores the free space and cancels the scheduled faults. */
    public void heal() {
        capacityBytes = UNLIMITED;
        fault = null;
        readFault = null;
    }

    /**
     * Flips one bit of a file without any error, both on the disk and in the page cache.
     *
     * @return tests whether the disk still has the corrupt byte
     */
    public BooleanSupplier corrupt(Path path) throws IOException {
        SimFile file = ((SimPath) path).files().provider().file(path);
        long position = file.corrupt(random);
        trace.accept("corrupt " + path + " at " + position);
        int corrupt = file.byteAt(position);
        return () -> {
            List<SimFile> files = new ArrayList<>();
            root.forEachFile("", (name, each) -> files.add(each));
            return file.isFlipped(position) && files.contains(file) && file.byteAt(position) == corrupt;
        };
    }

    /** Returns a test for whether a file still starts with its current bytes. The test performs no simulated I/O. */
    public BooleanSupplier keepsStart(Path path, int bytes) throws IOException {
        SimFile file = ((SimPath) path).files().provider().file(path);
        int[] start = IntStream.range(0, bytes).map(file::byteAt).toArray();
        return () -> IntStream.range(0, bytes).allMatch(at -> file.byteAt(at) == start[at]);
    }

    long capacityBytes() {
        return capacityBytes;
    }

    long freeBytes() {
        return Math.max(0, capacityBytes - root.usedBytes());
    }

    void await(Access access) {
        try {
            latency.before(access);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Applies a due read fault to the bytes that a read is about to return. */
    void onRead(Path file, ByteBuffer bytes) throws IOException {
        if (readFault == null || readsLeft-- > 0) {
            return;
        }
        ReadFault due = readFault;
        readFault = null;
        trace.accept("read fault " + due + " in " + file);
        if (due == ReadFault.FAIL) {
            failed = true;
            throw new IOException("Input/output error");
        }
        int at = random.nextInt(bytes.limit());
        bytes.put(at, (byte) (bytes.get(at) ^ (1 << random.nextInt(Byte.SIZE))));
    }

    /** Admits a change that allocates {@code bytes}, or throws the error that prevents it. */
    void admit(String change, long bytes) throws IOException {
        trace.accept(change);
        if (fault != null
                && changesLeft-- <= 0
                && (fault != Fault.FAIL_FSYNC || change.matches("fsync .*(\\.cq4|journal-.*)"))) {
            strike();
        }
        if (bytes > 0 && isFilled() && bytes > freeBytes()) {
            wasFull = true;
            throw new IOException("No space left on device");
        }
    }

    private void strike() throws IOException {
        Fault due = fault;
        fault = due == Fault.FAIL ? due : null;
        trace.accept("fault " + due);
        switch (due) {
            case KILL -> {
                kill();
                onKilled.run();
                throw new IOException("the process was killed");
            }
            case FAIL, FAIL_ONCE, FAIL_FSYNC -> {
                failed = true;
                throw new IOException("Input/output error");
            }
            case FILL -> fill(0);
        }
    }
}
