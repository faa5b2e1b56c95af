package io.braid.simulation.scale;

import java.util.LinkedHashMap;
import java.util.Map;

/** Builds a result line: named values in insertion order, with units in their names. */
final class ResultFields {
    private ResultFields() {}

    /** @param namesAndValues alternating names and values */
    static Map<String, Object> of(Object... namesAndValues) {
        Map<String, Object> figures = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            figures.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return figures;
    }

    /** Rounds to three decimal places, which exceeds the precision of the model. */
    static double rounded(double value) {
        return Math.round(value * 1_000) / 1_000.0;
    }
}
