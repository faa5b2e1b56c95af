package io.braid.simulation.scale;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Samples of a delay, and their percentiles. Mutable. */
final class DelaySamples {
    private final List<Long> samplesNs = new ArrayList<>();

    void add(long ns) {
        samplesNs.add(ns);
    }

    int count() {
        return samplesNs.size();
    }

    /** Returns a quantile in milliseconds, or 0 if there are no samples. */
    double ms(double share) {
        if (samplesNs.isEmpty()) {
            return 0;
        }
        samplesNs.sort(null);
        return ResultFields.rounded(samplesNs.get((int) Math.max(0, Math.ceil(share * count()) - 1)) / 1e6);
    }

    /** @param of the prefix of the field names */
    void describe(String of, Map<String, Object> into) {
        into.put(of + "P50Ms", ms(0.5));
        into.put(of + "P99Ms", ms(0.99));
        into.put(of + "MaxMs", ms(1));
    }
}
