package io.braid.simulation.scale;

import java.util.List;
import java.util.Map;

/** A filterable list of result lines. Immutable. */
final class ResultLines {
    private final List<Map<String, Object>> all;

    ResultLines(List<Map<String, Object>> all) {
        this.all = List.copyOf(all);
    }

    List<Map<String, Object>> all() {
        return all;
    }

    ResultLines where(String name, Object value) {
        return new ResultLines(
                all.stream().filter(line -> value.equals(line.get(name))).toList());
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    List<Double> numbers(String name) {
        return all.stream().map(line -> number(line, name)).toList();
    }

    /** Returns the maximum of a field, or 0 if there are no lines. */
    double max(String name) {
        return all.stream().mapToDouble(line -> number(line, name)).max().orElse(0);
    }

    private static double number(Map<String, Object> line, String name) {
        return line.get(name) instanceof Number number ? number.doubleValue() : 0;
    }
}
