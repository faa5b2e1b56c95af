package io.braid.simulation.scale;

/** Formats the values of result lines. */
final class ResultFields {
    private ResultFields() {}

    /** Rounds to three decimal places, which exceeds the precision of the model. */
    static double rounded(double value) {
        return Math.round(value * 1_000) / 1_000.0;
    }
}
