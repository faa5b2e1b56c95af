package io.braid.perf.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Evicts broker files from the page cache and measures disk reads. Requires Linux and GNU coreutils. Stateless; blocks.
 */
public final class PageCache {
    /** The eviction script, which tolerates files that are deleted concurrently. */
    private static final String EVICT =
            "for file; do sync \"$file\" && dd if=\"$file\" iflag=nocache count=0 status=none || [ ! -e \"$file\" ] || exit; done";

    private static final String READ_BYTES = "read_bytes:";

    private PageCache() {}

    /** Flushes the files under a directory and evicts them from the page cache, except for mapped pages. */
    public static void evict(Path directory) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder("sh", "-c", EVICT, "evict").redirectErrorStream(true);
        LiveDirectory.files(directory).keySet().forEach(file -> command.command()
                .add(file.toString()));
        Process process = command.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("cannot evict the files in " + directory + " from the page cache: " + said.strip());
        }
    }

    /** Returns the bytes that the processes have read from disk since they started. */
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
