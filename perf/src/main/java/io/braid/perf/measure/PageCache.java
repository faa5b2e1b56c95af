package io.braid.perf.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What the kernel keeps of brokers' files in memory. Linux, with GNU's coreutils. Stateless; blocks. */
public final class PageCache {
    /** Files may go meanwhile. */
    private static final String EVICT =
            "for file; do sync \"$file\" && dd if=\"$file\" iflag=nocache count=0 status=none || [ ! -e \"$file\" ] || exit; done";

    private static final String READ_BYTES = "read_bytes:";

    private PageCache() {}

    /** Has the files below a directory written to the disk and dropped from memory, but for pages that a process has mapped. */
    public static void evict(Path directory) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder("sh", "-c", EVICT, "evict").redirectErrorStream(true);
        LiveDirectory.files(directory).keySet().forEach(file -> command.command()
                .add(file.toString()));
        Process process = command.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("the files of " + directory + " cannot be dropped from memory: " + said.strip());
        }
    }

    /** Bytes that processes have had to read from disks since they began. */
    public static long missedBytes(List<Long> pids) throws IOException {
        long bytes = 0;
        for (long pid : pids) {
            for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), "io"))) {
                bytes += line.startsWith(READ_BYTES)
                        ? Long.parseLong(line.substring(READ_BYTES.length()).strip())
                        : 0;
            }
        }
        return bytes;
    }
}
