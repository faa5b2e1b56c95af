package io.braid.perf.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Collects, stores, selects and summarizes result lines. Stateless. */
public final class Results {
    /** Measures one case. Round 0 is the warm-up. */
    public interface Round<C> {
        ResultLine measure(C subject, int round) throws Exception;
    }

    private Results() {}

    /**
     * Measures each case in a warm-up and in each round, and returns the lines of the rounds. The cases alternate,
     * because JIT compilation continues for minutes and would favor the case that is measured last.
     */
    public static <C> List<ResultLine> alternate(List<C> cases, int rounds, Round<C> measurement) throws Exception {
        List<ResultLine> lines = new ArrayList<>();
        for (int round = 0; round <= rounds; round++) {
            for (C subject : cases) {
                lines.add(measurement.measure(subject, round));
            }
        }
        return lines.subList(cases.size(), lines.size());
    }

    /** Reads a file of JSON lines, and names an invalid line in an IOException. */
    public static List<ResultLine> read(Path file) throws IOException {
        List<ResultLine> results = new ArrayList<>();
        int number = 0;
        for (String line : Files.readAllLines(file)) {
            number++;
            try {
                if (!line.isBlank()) {
                    results.add(new ResultLine(ResultLine.parse(line)));
                }
            } catch (IllegalArgumentException e) {
                throw new IOException(file + " line " + number + ": " + e.getMessage(), e);
            }
        }
        return results;
    }

    /** Appends lines to a file in one write. */
    public static void append(Path file, List<ResultLine> lines) throws IOException {
        String text = lines.stream().map(line -> line.text() + "\n").collect(Collectors.joining());
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    public static <T extends ResultLine> List<T> where(List<T> lines, String field, String value) {
        return where(lines, line -> line.string(field).equals(value));
    }

    public static <T> List<T> where(List<T> lines, Predicate<? super T> condition) {
        return lines.stream().filter(condition).toList();
    }

    /** Groups lines in the order in which their keys first appear. */
    public static <T, K> Map<K, List<T>> group(List<T> lines, Function<T, K> key) {
        return lines.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }

    /** Returns the numbers in a field, and skips the lines without one. */
    public static List<Double> values(List<? extends ResultLine> lines, String field) {
        return lines.stream()
                .map(line -> line.number(field))
                .filter(Double::isFinite)
                .toList();
    }

    /** Returns the median of a field, or NaN if it has no values. */
    public static double median(List<? extends ResultLine> lines, String field) {
        return Sample.of(values(lines, field)).map(Sample::median).orElse(Double.NaN);
    }
}
