package io.braid.perf.measure;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Evicts broker files from the page cache and measures disk reads. Requires Linux and GNU coreutils. Stateless; blocks.
 */
public final class PageCache {
    /** The eviction script, which tolerates files that are deleted concurrently. */
    private static final String EVICT =
            "for file; do sync \"$file\" && dd if=\"$file\" iflag=nocache count=0 status=none || [ ! -e \"$file\" ] || exit; done";

    private PageCache() {}

    /** Flushes the files under a directory and evicts them from the page cache, except for mapped pages. */
    public static void evict(Path directory) throws IOException, InterruptedException {
        List<Path> files = List.copyOf(LiveDirectory.files(directory).keySet());
        Commands.run(Driver.FOREVER, "sh", "-c", EVICT, "evict", files)
                .orThrow("cannot evict the files in " + directory + " from the page cache");
    }

    /** Returns the bytes that the processes have read from disk since they started. */
    public static long missedBytes(List<Long> pids) throws IOException {
        long bytes = 0;
        for (long pid : pids) {
            bytes += ProcFiles.counters(pid, "io").getOrDefault("read_bytes", 0L);
        }
        return bytes;
    }
}
