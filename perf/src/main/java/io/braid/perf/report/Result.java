package io.braid.perf.report;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * A parsed result line. Immutable.
 *
 * @param members the fields in order; values are String, Number, Boolean, List or null
 */
record Result(Map<String, Object> members) {
    /** A round that failed and was repeated appears after later rounds in the file. */
    static final Comparator<Result> BY_ROUND =
            Comparator.comparingDouble(line -> line.number("round").orElse(0));

    Result {
        members = Collections.unmodifiableMap(new LinkedHashMap<>(members));
    }

    /**
     * Reads all lines of a file.
     *
     * @throws IOException if the file is unreadable or a line is not a JSON object
     */
    static List<Result> read(Path file) throws IOException {
        List<Result> results = new ArrayList<>();
        int number = 0;
        for (String line : Files.readAllLines(file)) {
            number++;
            if (line.isBlank()) {
                continue;
            }
            try {
                results.add(new Result(ResultLine.parse(line)));
            } catch (IllegalArgumentException e) {
                throw new IOException(file + " line " + number + ": " + e.getMessage(), e);
            }
        }
        return results;
    }

    String workload() {
        return text("workload");
    }

    /** Returns the name for {@code compare --only}, followed by the partition count within a series. */
    String caseName() {
        String name = members.get("case") == null ? workload() : text("case");
        if (workload().equals("partitions")) {
            return name + " (" + Sample.number(number("partitions").orElse(0)) + ")";
        }
        return client().equals("braid") ? name + "-own-client" : name;
    }

    /** Returns whether the line has the figures of a completed round. */
    boolean isMeasurement() {
        return !ReportedMetric.of(workload()).isEmpty()
                && text("stopped").isEmpty()
                && !List.of("latency", "ratio").contains(text("what"));
    }

    /** Names the broker, and in the view workload the source that it read. */
    String subject() {
        String server = Side.BRAID.is(this) ? "Braid" : Side.KAFKA.is(this) ? "Kafka" : broker();
        return text("what").isEmpty() ? server : server + ", " + text("what");
    }

    /** Returns the display name of the case. */
    String title() {
        return members.get("title") == null ? caseName() : text("title");
    }

    /** Returns a key that is equal for the results of the same round and repetition. */
    String turn() {
        return text("round") + " " + text("rep");
    }

    /** Returns {@code braid}, {@code kafka} or {@code limit}. */
    String broker() {
        return text("broker");
    }

    /** Returns the client library or generator, which is {@code kafka} by default. */
    String client() {
        return members.get("client") == null ? "kafka" : text("client");
    }

    /** Returns a field as a string, or an empty string if it is missing. */
    String text(String name) {
        Object value = members.get(name);
        return value == null ? "" : value.toString();
    }

    /** Returns a field, or empty if it is missing or not a number. */
    OptionalDouble number(String name) {
        return members.get(name) instanceof Number number
                ? OptionalDouble.of(number.doubleValue())
                : OptionalDouble.empty();
    }

    /** Returns a list field as strings, or an empty list if it is missing. */
    List<String> texts(String name) {
        return members.get(name) instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }
}
