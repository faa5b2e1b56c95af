package io.braid.perf.compare;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The file of result lines. A workload's lines are appended together with a completion marker, so that a later run can
 * resume. Owned by one thread.
 */
final class ResultFile {
    private static final String DONE = "done";
    private static final String OPTIONS = "options";

    private final Path file;
    private final Set<String> done = new HashSet<>();

    /** The line that describes the first run, or empty. */
    private Map<String, Object> machine = Map.of();

    /** Opens the file, which need not exist. Truncates an incomplete last line left by a killed run. */
    ResultFile(Path file) throws IOException {
        this.file = file;
        Files.createDirectories(file.toAbsolutePath().getParent());
        if (!Files.exists(file)) {
            return;
        }
        String text = Files.readString(file);
        int whole = text.lastIndexOf('\n') + 1;
        if (whole < text.length()) {
            Files.writeString(file, text.substring(0, whole));
        }
        for (ResultLine line : Results.read(file)) {
            if (line.string("workload").equals(DONE)) {
                done.add(key(line.string("case"), line.string("broker"), (int) line.number("round")));
            } else if (line.string("workload").equals("machine")) {
                machine = line.fields();
            }
        }
    }

    Path path() {
        return file;
    }

    /** Describes how the commit or the machine differs from that of the existing results. */
    Optional<String> conflict(ResultLine machineLine) {
        Map<String, Object> now = ResultLine.parse(machineLine.text());
        return MachineFacts.IDENTITY.stream()
                .filter(name -> machine.get(name) != null && !machine.get(name).equals(now.get(name)))
                .map(name -> name + " was '" + machine.get(name) + "', but is now '" + now.get(name) + "'")
                .findFirst();
    }

    /** Records the first run's machine and options. Returns those options if this run resumes with different ones. */
    Optional<String> start(ResultLine machineLine, String options) throws IOException {
        if (machine.isEmpty()) {
            add(List.of(machineLine.put(OPTIONS, options)));
        }
        return Optional.ofNullable(machine.get(OPTIONS)).map(Object::toString).filter(first -> !first.equals(options));
    }

    boolean isDone(Workload workload, String broker, int round) {
        return done.contains(key(workload.name(), broker, round));
    }

    /** Appends a workload's lines and its completion marker in one write. */
    void addDone(Workload workload, String broker, int round, List<ResultLine> lines) throws IOException {
        ResultLine end = new ResultLine(DONE)
                .put("case", workload.name())
                .put("broker", broker)
                .put("round", round);
        add(Stream.concat(lines.stream(), Stream.of(end)).toList());
        done.add(key(workload.name(), broker, round));
    }

    /** Appends lines without a completion marker: general information, or a failure to be retried. */
    void add(List<ResultLine> lines) throws IOException {
        Results.append(file, lines);
    }

    private static String key(Object name, Object broker, int round) {
        return name + " " + broker + " " + round;
    }
}
