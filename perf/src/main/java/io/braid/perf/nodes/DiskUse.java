package io.braid.perf.nodes;

import io.braid.perf.measure.Commands;
import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.measure.ResultLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Measures the disk usage of a directory. Reports allocated blocks as well as file sizes, because both brokers create
 * files that are longer than their contents. Stateless; blocks.
 */
public final class DiskUse {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private DiskUse() {}

    /** Adds {@code diskBytes} (allocated blocks), {@code apparentBytes} (file sizes) and {@code files}. */
    public static void putInto(ResultLine line, Path directory) throws IOException, InterruptedException {
        line.put("diskBytes", bytes(directory))
                .put("apparentBytes", bytes(directory, "--apparent-size"))
                .put("files", LiveDirectory.files(directory).size());
    }

    /** Returns the size of the allocated blocks, unless further options of du select another size. */
    public static long bytes(Path directory, String... more) throws IOException, InterruptedException {
        Commands.Outcome outcome = Commands.run(LIMIT, "du", "-s", "--block-size=1", List.of(more), directory);
        // The total follows any warnings about files that the node deleted during the scan.
        String first = outcome.output()
                .substring(outcome.output().lastIndexOf('\n') + 1)
                .split("\\s", 2)[0];
        if (first.isEmpty() || !first.chars().allMatch(Character::isDigit)) {
            throw new IOException("unexpected du output: " + outcome.output());
        }
        return Long.parseLong(first);
    }
}
