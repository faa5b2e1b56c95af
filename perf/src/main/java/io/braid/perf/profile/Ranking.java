package io.braid.perf.profile;

import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sums weights by name and ranks the names. Owned by one thread. */
final class Ranking {
    /** The weights of all names. */
    final DoubleSummaryStatistics all = new DoubleSummaryStatistics();

    private final Map<String, DoubleSummaryStatistics> sums = new HashMap<>();

    /**
     * The total of one name.
     *
     * @param percent its percentage of all weights
     * @param count the number of additions
     * @param most the largest single weight
     */
    record Share(String name, double weight, double percent, long count, double most) {}

    void add(String name, double weight) {
        sums.computeIfAbsent(name, n -> new DoubleSummaryStatistics()).accept(weight);
        all.accept(weight);
    }

    double total() {
        return all.getSum();
    }

    /** Returns the largest totals in descending order, breaking ties by name. */
    List<Share> top(int limit) {
        return sums.entrySet().stream()
                .map(entry -> share(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparingDouble(Share::weight).reversed().thenComparing(Share::name))
                .limit(limit)
                .toList();
    }

    private Share share(String name, DoubleSummaryStatistics sum) {
        double percent = total() == 0 ? 0 : 100 * sum.getSum() / total();
        return new Share(name, sum.getSum(), percent, sum.getCount(), sum.getMax());
    }
}
