package io.braid.simulation.scale;

import java.util.List;
import java.util.Map;

/** A filterable list of result lines. Immutable. */
record ResultLines(List<Map<String, Object>> all) {

    ResultLines {
        all = List.copyOf(all);
    }

    ResultLines where(String name, Object value) {
        return new ResultLines(
                all.stream().filter(line -> value.equals(line.get(name))).toList());
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns the maximum of a field, or 0 if there are no lines. */
    double max(String name) {
        return all.stream().mapToDouble(line -> number(line, name)).max().orElse(0);
    }

    static double number(Map<String, Object> line, String name) {
        return line.get(name) instanceof Number number ? number.doubleValue() : 0;
    }
}
