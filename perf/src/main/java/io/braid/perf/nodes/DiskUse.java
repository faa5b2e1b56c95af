package io.braid.perf.nodes;

import io.braid.perf.measure.Commands;
import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.measure.ResultLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Measures the disk usage of a directory. Reports allocated blocks as well as file sizes, because both brokers create
 * files that are longer than their contents. Stateless; blocks.
 */
public final class DiskUse {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private DiskUse() {}

    /** Adds {@code diskBytes} (allocated blocks), {@code apparentBytes} (file sizes) and {@code files}. */
    public static void putInto(ResultLine line, Path directory) throws IOException, InterruptedException {
        line.put("diskBytes", du(directory))
                .put("apparentBytes", du(directory, "--apparent-size"))
                .put("files", LiveDirectory.files(directory).size());
    }

    /** Returns the size of the allocated blocks. */
    public static long bytes(Path directory) throws IOException, InterruptedException {
        return du(directory);
    }

    private static long du(Path directory, String... more) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("du", "-s", "--block-size=1"));
        command.addAll(List.of(more));
        command.add(directory.toString());
        Commands.Outcome outcome = Commands.run(LIMIT, command, Map.of());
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
