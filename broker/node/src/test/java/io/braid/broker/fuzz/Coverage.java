package io.braid.broker.fuzz;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts the inputs per target and how many of them were accepted, which shows whether the generators get past validation. */
final class Coverage {
    private final Map<String, Integer> sent = new TreeMap<>();
    private final Map<String, Integer> accepted = new TreeMap<>();

    void add(String target, boolean wasAccepted) {
        sent.merge(target, 1, Integer::sum);
        accepted.merge(target, wasAccepted ? 1 : 0, Integer::sum);
    }

    int accepted(String target) {
        return accepted.getOrDefault(target, 0);
    }

    @Override
    public String toString() {
        return sent.keySet().stream()
                .map(target -> target + " " + accepted(target) + "/" + sent.get(target))
                .collect(Collectors.joining(", "));
    }
}
