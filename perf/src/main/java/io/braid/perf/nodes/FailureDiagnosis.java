package io.braid.perf.nodes;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Sample;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The diagnosis of a failed step. Immutable.
 *
 * @param logLines the node's last warnings, or its last lines if there are no warnings
 */
public record FailureDiagnosis(String reason, List<String> logLines) {
    private static final int LINES = 6;
    private static final int LINE_CHARACTERS = 300;
    private static final int TAIL_BYTES = 256 << 10;
    private static final Pattern WARNING = Pattern.compile(" (WARN|ERROR|FATAL) |Exception|Error:");

    /**
     * The information available after a step has failed.
     *
     * @param step the description of the step
     * @param failure the exception message
     * @param log the end of the node's log
     * @param exitStatus the node's exit status, or -1 if it is running
     */
    record Evidence(String step, String failure, List<String> log, int exitStatus, NodeLimits.Seen seen) {}

    /** Diagnoses a failed step from the first node that has exited, or else from node 1. */
    public static FailureDiagnosis of(Steps.StepFailed failure, LocalCluster nodes, NodeLimits limits)
            throws IOException, InterruptedException {
        TimeUnit.MILLISECONDS.sleep(500); // Give a failing node time to log the cause.
        limits.sample();
        int node = nodes.setup().ids().stream()
                .filter(id -> !nodes.runs(id))
                .findFirst()
                .orElse(1);
        // The data path is irrelevant to readers of the report.
        String data = nodes.data(node).toString();
        List<String> log = tail(nodes.log(node)).stream()
                .map(line -> line.replace(data, "DATA"))
                .toList();
        return of(new Evidence(
                failure.step(), String.valueOf(failure.getMessage()), log, nodes.exitStatus(node), limits.seen()));
    }

    static FailureDiagnosis of(Evidence evidence) {
        return new FailureDiagnosis(reason(evidence) + ended(evidence), logLines(evidence.log()));
    }

    public ResultLine putInto(ResultLine line) {
        return line.put("stopped", reason).put("logLines", logLines);
    }

    /** Returns a failure whose reason is known, with the last lines of a node's log. */
    public static FailureDiagnosis of(String reason, Path log) throws IOException {
        return new FailureDiagnosis(reason, logLines(tail(log)));
    }

    /** Returns the complete lines in the last 256 KiB, or none if the file does not exist. */
    private static List<String> tail(Path log) throws IOException {
        if (!Files.exists(log)) {
            return List.of();
        }
        try (InputStream in = Files.newInputStream(log)) {
            long skipped = in.skip(Math.max(0, Files.size(log) - TAIL_BYTES));
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .skip(skipped > 0 ? 1 : 0)
                    .toList();
        }
    }

    /** Returns the last warnings of a log, or its last lines if it has no warnings. */
    private static List<String> logLines(List<String> log) {
        List<String> warnings = log.stream()
                .filter(WARNING.asPredicate())
                .filter(line -> !line.stripLeading().startsWith("at "))
                .toList();
        List<String> shown = warnings.isEmpty() ? log : warnings;
        return shown.stream()
                .skip(Math.max(0, shown.size() - LINES))
                .map(FailureDiagnosis::cut)
                .toList();
    }

    private static String reason(Evidence evidence) {
        String fds = Sample.number((double) evidence.seen().mostFds());
        String fdLimit = Sample.number((double) evidence.seen().fdLimit());
        String maps = Sample.number((double) evidence.seen().mostMaps());
        String mapLimit = Sample.number((double) evidence.seen().mapLimit());
        String failed = evidence.step() + " failed: " + cut(evidence.failure());
        if (mentions(evidence, "Too many open files")) {
            return "too many open files: " + fds + " descriptors were open of the " + fdLimit
                    + " that ulimit -Hn allows (and " + maps + " maps of vm.max_map_count " + mapLimit + "). " + failed;
        }
        if (mentions(evidence, "Map failed") || mentions(evidence, "Cannot allocate memory")) {
            return "too many memory maps: " + maps + " of vm.max_map_count " + mapLimit + " (and " + fds
                    + " descriptors of " + fdLimit + "). " + failed;
        }
        if (mentions(evidence, "OutOfMemoryError")) {
            return "the heap was full. " + failed;
        }
        if (mentions(evidence, "No space left on device")) {
            return "the disk was full. " + failed;
        }
        if (evidence.failure().contains("PolicyViolation")) {
            return "the controller rejected the request. " + failed;
        }
        return failed;
    }

    private static boolean mentions(Evidence evidence, String words) {
        return Stream.concat(Stream.of(evidence.failure()), evidence.log().stream())
                .anyMatch(line -> line.contains(words));
    }

    private static String ended(Evidence evidence) {
        return evidence.exitStatus() < 0
                ? "; the process was still running"
                : "; the process exited with status " + evidence.exitStatus();
    }

    private static String cut(String line) {
        return line.length() <= LINE_CHARACTERS ? line : line.substring(0, LINE_CHARACTERS) + "...";
    }
}
