package io.braid.perf.nodes;

import io.braid.perf.measure.ResultLine;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The diagnosis of a failed step. Immutable.
 *
 * @param logLines the node's last warnings, or its last lines if there are no warnings
 */
public record FailureDiagnosis(String reason, List<String> logLines) {
    private static final int LINES = 6;
    private static final int LINE_CHARACTERS = 300;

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
        int node = IntStream.rangeClosed(1, nodes.size())
                .filter(id -> !nodes.runs(id))
                .findFirst()
                .orElse(1);
        // The data path is irrelevant to readers of the report.
        String data = nodes.data(node).toString();
        List<String> log = LogTail.of(nodes.log(node)).stream()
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

    /** Returns the last warnings of a log, or its last lines if it has no warnings. */
    public static List<String> logLines(List<String> log) {
        List<String> warnings = log.stream()
                .filter(line -> line.contains(" WARN ")
                        || line.contains(" ERROR ")
                        || line.contains(" FATAL ")
                        || line.contains("Exception")
                        || line.contains("Error:"))
                .filter(line -> !line.stripLeading().startsWith("at "))
                .toList();
        List<String> shown = warnings.isEmpty() ? log : warnings;
        return shown.stream()
                .skip(Math.max(0, shown.size() - LINES))
                .map(FailureDiagnosis::cut)
                .toList();
    }

    private static String reason(Evidence evidence) {
        NodeLimits.Seen seen = evidence.seen();
        String failed = evidence.step() + " failed: " + cut(evidence.failure());
        if (mentions(evidence, "Too many open files")) {
            return String.format(
                    Locale.ROOT,
                    "too many open files: %,d descriptors were open of the %,d that ulimit -Hn allows (and %,d maps of"
                            + " vm.max_map_count %,d). %s",
                    seen.mostFds(),
                    seen.fdLimit(),
                    seen.mostMaps(),
                    seen.mapLimit(),
                    failed);
        }
        if (mentions(evidence, "Map failed") || mentions(evidence, "Cannot allocate memory")) {
            return String.format(
                    Locale.ROOT,
                    "too many memory maps: %,d of vm.max_map_count %,d (and %,d descriptors of %,d). %s",
                    seen.mostMaps(),
                    seen.mapLimit(),
                    seen.mostFds(),
                    seen.fdLimit(),
                    failed);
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
