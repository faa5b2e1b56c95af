package io.braid.perf.compare;

import io.braid.perf.measure.Commands;
import io.braid.perf.measure.ProcFiles;
import io.braid.perf.measure.ResultLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes the machine for the report. Files in /proc/sys are read by line: they return data only to the first read
 * call, so a reader that starts with a single byte loses the rest. Stateless; blocks.
 */
final class MachineFacts {
    /** The fields that must be equal for all results of a comparison. */
    static final List<String> IDENTITY = List.of("Braid", "cpu", "cores", "JDK");

    private static final Duration QUICK = Duration.ofSeconds(20);

    private MachineFacts() {}

    /**
     * Returns the result line that describes the machine.
     *
     * @param root the source tree, to identify the commit
     * @param data the nodes' working directory, to identify its file system
     */
    static ResultLine line(Path root, Path data) throws IOException, InterruptedException {
        ResultLine line = new ResultLine("machine")
                .put("kernel", outputOf("uname", "-sr"))
                .put("cpu", cpu())
                .put("cores", Runtime.getRuntime().availableProcessors())
                .put("memory", memory())
                .put("file system of the data", Files.getFileStore(data).type())
                .put("JDK", System.getProperty("java.vm.name") + " " + System.getProperty("java.vm.version"))
                .put("open files (ulimit -Hn)", outputOf("sh", "-c", "ulimit -Hn"))
                .put(
                        "vm.max_map_count",
                        field(Path.of("/proc/sys/vm/max_map_count"), "").orElse("unknown"))
                .put("Braid", commit(root))
                .put("Apache Kafka", "4.3.1, KRaft");
        readAhead(data).ifPresent(kb -> line.put("read-ahead of the disk, KB", kb));
        return line;
    }

    /** Names the commit, and a hash of any uncommitted changes to tracked files outside the manual. */
    private static String commit(Path root) throws IOException, InterruptedException {
        String commit = outputOf("git", "-C", root.toString(), "log", "-1", "--abbrev=8", "--format=commit %h of %cs");
        String changes = outputOf("git", "-C", root.toString(), "diff", "HEAD", "--", ".", ":!docs", ":!*.md");
        return changes.isEmpty() || commit.equals("unknown")
                ? commit
                : commit + " with uncommitted changes " + Integer.toHexString(changes.hashCode());
    }

    private static String outputOf(String... command) throws IOException, InterruptedException {
        Commands.Outcome outcome = Commands.run(QUICK, List.of(command));
        return outcome.ok() ? outcome.output() : "unknown";
    }

    private static String cpu() {
        return field(Path.of("/proc/cpuinfo"), "model name").orElse(System.getProperty("os.arch"));
    }

    private static String memory() {
        Long bytes =
                ProcFiles.counters(ProcFiles.lines(Path.of("/proc/meminfo"))).get("MemTotal");
        return bytes == null ? "unknown" : Math.round((double) bytes / (1 << 30)) + " GiB";
    }

    private static Optional<String> field(Path file, String name) {
        return ProcFiles.lines(file).stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(line.indexOf(':') + 1).trim())
                .findFirst();
    }

    private static Optional<String> readAhead(Path data) throws IOException, InterruptedException {
        String device = outputOf("sh", "-c", "basename \"$(df --output=source '" + data + "' | tail -1)\"");
        return Stream.of(device, device.replaceAll("p?\\d+$", ""))
                .flatMap(name -> field(Path.of("/sys/block", name, "queue/read_ahead_kb"), "").stream())
                .findFirst();
    }
}
