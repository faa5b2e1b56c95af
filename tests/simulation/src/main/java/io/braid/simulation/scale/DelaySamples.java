package io.braid.simulation.scale;

import java.util.Arrays;
import java.util.Map;

/** Samples of a delay, and their percentiles. Mutable. */
final class DelaySamples {
    private long[] samplesNs = new long[64];
    private int count;

    void add(long ns) {
        if (count == samplesNs.length) {
            samplesNs = Arrays.copyOf(samplesNs, 2 * count);
        }
        samplesNs[count++] = ns;
    }

    int count() {
        return count;
    }

    /** Returns a quantile in milliseconds, or 0 if there are no samples. */
    double ms(double share) {
        if (count == 0) {
            return 0;
        }
        long[] sorted = Arrays.copyOf(samplesNs, count);
        Arrays.sort(sorted);
        return ResultFields.rounded(sorted[(int) Math.max(0, Math.ceil(share * count) - 1)] / 1e6);
    }

    /** @param of the prefix of the field names */
    void describe(String of, Map<String, Object> into) {
        into.put(of + "P50Ms", ms(0.5));
        into.put(of + "P99Ms", ms(0.99));
        into.put(of + "MaxMs", ms(1));
    }
}
