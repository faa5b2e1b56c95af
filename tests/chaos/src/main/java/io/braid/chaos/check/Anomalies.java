package io.braid.chaos.check;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts anomalies and keeps descriptions of the first few of each kind. */
final class Anomalies {
    private static final int SHOWN = 10;

    final Map<Anomaly, Long> counts = new EnumMap<>(Anomaly.class);
    final Map<Anomaly, List<String>> examples = new EnumMap<>(Anomaly.class);

    void add(Anomaly anomaly, String example) {
        counts.merge(anomaly, 1L, Long::sum);
        List<String> shown = examples.computeIfAbsent(anomaly, a -> new ArrayList<>());
        if (shown.size() < SHOWN) {
            shown.add(example);
        }
    }
}
