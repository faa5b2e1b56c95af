package io.braid.log;

import io.braid.log.config.LogConfig;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryHeader;
import io.braid.log.write.SegmentWriter;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Benchmarks the cost of appends of several sizes against plain file writes. {@code AppendFaults DIR [bytes ...]}
 * prints one JSON line per size and write method, measuring each method twice, alternately. CPU time, page faults
 * (Linux) and latency percentiles refer to the appending thread. Run it with {@code -Xms1g -XX:+AlwaysPreTouch} so that
 * heap page faults are not counted. Maintenance runs on two threads, as in a node. {@link StorageFiguresTest} also runs
 * it.
 */
final class AppendFaults {
    private static final long DEFAULT_BYTES = 192L << 20;
    private static final int DEFAULT_ROUNDS = 2;
    private static final Path STAT = Path.of("/proc/thread-self/stat");
    private static final int MINOR_FAULTS = 7; // zero-based field index after the command name
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private AppendFaults() {}

    /** A write method. */
    private enum WriteMethod {
        LOG,
        /** The appending thread prepares the pages itself. */
        LOG_WITHOUT_PAGES_AHEAD,
        PLAIN_FILE
    }

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        int[] sizes = arguments.length > 1
                ? Arrays.stream(arguments).skip(1).mapToInt(Integer::parseInt).toArray()
                : new int[] {1 << 10, 4 << 10, 16 << 10, 128 << 10};
        measure(directory, DEFAULT_BYTES, DEFAULT_ROUNDS, sizes);
    }

    /**
     * Runs the measurements and prints the results.
     *
     * @param totalBytes the bytes written per measurement
     */
    static void measure(Path directory, long totalBytes, int rounds, int... sizes) throws Exception {
        for (int size : sizes) {
            for (int round = 0; round < rounds; round++) {
                for (WriteMethod way : WriteMethod.values()) {
                    Path path = directory.resolve("appends-" + size);
                    if (way == WriteMethod.PLAIN_FILE) {
                        plain(path, size, totalBytes);
                    } else {
                        log(path, size, totalBytes, way);
                    }
                }
            }
        }
    }

    private static void log(Path path, int size, long totalBytes, WriteMethod way) throws Exception {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        ExecutorService background = Executors.newFixedThreadPool(2, task -> {
            Thread thread = new Thread(task);
            threads.add(thread);
            return thread;
        });
        try (LogFixture log = new LogFixture(path, LogConfig.defaults())) {
            int row = log.row(0);
            log.append(0, 1, 10);
            ByteBuffer batch = Batches.filled(0, 0, 1, size - 90, 1);
            ByteBuffer direct =
                    ByteBuffer.allocateDirect(batch.remaining()).put(batch).flip();
            EntryBatch entries = new EntryBatch();
            Figures figures = new Figures(size, totalBytes);
            for (int i = 0; i < figures.appends(); i++) {
                direct.putLong(0, log.log.partitions().nextOffset(row));
                entries.clear();
                entries.addBatch(row, 0, direct);
                long started = System.nanoTime();
                log.append(entries);
                figures.took(i, System.nanoTime() - started);
                if (way == WriteMethod.LOG_WITHOUT_PAGES_AHEAD) {
                    log.log.tail().writer().pagesAhead().take(); // discard the task
                }
                for (Optional<Runnable> work = log.log.pollMaintenance(log.nowMs);
                        work.isPresent();
                        work = log.log.pollMaintenance(log.nowMs)) {
                    background.execute(work.get());
                }
            }
            figures.print(
                    way,
                    threads.stream()
                            .mapToLong(thread -> THREADS.getThreadCpuTime(thread.getId()))
                            .sum());
            background.shutdown();
            background.awaitTermination(1, TimeUnit.MINUTES);
        } finally {
            LogFixture.delete(path);
        }
    }

    private static void plain(Path path, int size, long totalBytes) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            // Match the size that the log writes per batch, so that writes have the same page alignment.
            ByteBuffer direct = ByteBuffer.allocateDirect(size + SegmentWriter.FRAME_BYTES + EntryHeader.SIZE);
            Figures figures = new Figures(size, totalBytes);
            for (int i = 0; i < figures.appends(); i++) {
                long started = System.nanoTime();
                file.write(direct.clear());
                figures.took(i, System.nanoTime() - started);
            }
            figures.print(WriteMethod.PLAIN_FILE, 0);
        } finally {
            Files.deleteIfExists(path);
        }
    }

    /** Measurements of the calling thread since this object was created. */
    private static final class Figures {
        private final int size;
        private final long totalBytes;
        private final long[] nanos;
        private final long faultsBefore;
        private final long cpuBefore;

        Figures(int size, long totalBytes) throws IOException {
            this.size = size;
            this.totalBytes = totalBytes;
            this.nanos = new long[(int) (totalBytes / size)];
            this.faultsBefore = minorFaults();
            this.cpuBefore = THREADS.getCurrentThreadCpuTime();
        }

        int appends() {
            return nanos.length;
        }

        void took(int append, long ns) {
            nanos[append] = ns;
        }

        void print(WriteMethod way, long backgroundNs) throws IOException {
            double cpuSeconds = (THREADS.getCurrentThreadCpuTime() - cpuBefore) / 1e9;
            long faults = minorFaults() - faultsBefore;
            Arrays.sort(nanos);
            System.out.printf(
                    Locale.ROOT,
                    "{\"figure\":\"append\",\"way\":\"%s\",\"bytes\":%d,\"appends\":%d,\"cpuSecondsPerGb\":%.3f,\"backgroundCpuSecondsPerGb\":%.3f,\"faultsPerAppend\":%.2f,"
                            + "\"p50Us\":%.1f,\"p99Us\":%.1f,\"p999Us\":%.1f}%n",
                    way,
                    size,
                    nanos.length,
                    cpuSeconds / (totalBytes / 1e9),
                    backgroundNs / (double) totalBytes,
                    (double) faults / nanos.length,
                    nanos[nanos.length / 2] / 1e3,
                    nanos[(int) (nanos.length * 0.99)] / 1e3,
                    nanos[(int) (nanos.length * 0.999)] / 1e3);
        }
    }

    private static long minorFaults() throws IOException {
        String stat = Files.readString(STAT);
        return Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[MINOR_FAULTS]);
    }
}
