package io.braid.controller.balance;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which brokers have too much or too little of one resource, with hysteresis. A broker becomes due when it has
 * been outside the tolerance for the settling time, and stays due until it is within half of it. Owned by one thread.
 */
final class Imbalance {
    /** The fraction of the mean below which a load is not worth a move. */
    private static final double NEGLIGIBLE = 0.001;
    /** The number of brokers to consider as the other end of a copy, overall and again in the same rack. */
    private static final int PARTNERS = 8;
    /** The fraction of the tolerance that applies during a correction, so that it leaves no broker at the threshold. */
    private static final double NARROWED = 0.75;

    /**
     * @param side 1 above the mean, or -1 below it
     * @param stalled whether the balancer has run out of moves for it
     */
    private record Deviation(int side, long dueMs, boolean stalled) {}

    private final String resource;
    private final ToDoubleFunction<PlannedBroker> load;
    private final Map<Integer, Deviation> deviations = new HashMap<>();
    private List<PlannedBroker> brokers = List.of();
    private boolean significant;
    private double mean;
    private double tolerance;
    private long nowMs;

    Imbalance(String resource, ToDoubleFunction<PlannedBroker> load) {
        this.resource = resource;
        this.load = load;
    }

    /** Starts a round. The resource is ignored unless a broker reaches the minimum. */
    void observe(Draft draft, double minimum) {
        brokers = draft.eligible();
        tolerance = draft.settings.tolerance();
        nowMs = draft.nowMs;
        mean = brokers.stream().mapToDouble(load).average().orElse(0);
        boolean correcting = brokers.stream().anyMatch(this::isProgressing);
        // A correction lowers the highest load, which must not end it halfway.
        double floor = correcting ? minimum / 2 : minimum;
        significant = mean > 0 && brokers.stream().anyMatch(broker -> of(broker) >= floor);
        Map<Integer, Deviation> next = new HashMap<>();
        for (PlannedBroker broker : brokers) {
            Deviation old = deviations.get(broker.id);
            int side = side(broker, correcting ? NARROWED * tolerance : tolerance);
            if (old != null && (old.side() == side || due(broker) != 0)) {
                next.put(broker.id, old);
            } else if (side != 0) {
                next.put(broker.id, new Deviation(side, nowMs + draft.settings.settleMs(), false));
            }
        }
        deviations.clear();
        deviations.putAll(next);
    }

    /** Ends a round: explains the remaining deviations, and accepts tolerable ones that no move has improved. */
    void conclude(Draft draft) {
        boolean busy = draft.isBusy();
        for (PlannedBroker broker : brokers) {
            Deviation deviation = deviations.get(broker.id);
            if (deviation != null && deviation.dueMs() > nowMs) {
                draft.note(describe(broker) + "; the balancer acts if that lasts another "
                        + Stability.seconds(deviation.dueMs() - nowMs));
            } else if (!busy && side(broker, tolerance) != 0) {
                draft.note(describe(broker) + ", but no permitted move improves that");
                deviations.put(broker.id, new Deviation(side(broker, tolerance), nowMs, true));
            } else if (!busy) {
                deviations.remove(broker.id);
            }
        }
    }

    private double of(PlannedBroker broker) {
        return load.applyAsDouble(broker);
    }

    private int side(PlannedBroker broker, double band) {
        double excess = of(broker) - mean;
        return significant && Math.abs(excess) > band * mean ? (int) Math.signum(excess) : 0;
    }

    /** Returns 1 if the broker should shed load, -1 if it should gain load, and otherwise 0. */
    int due(PlannedBroker broker) {
        Deviation deviation = deviations.get(broker.id);
        return deviation != null && deviation.dueMs() <= nowMs && deviation.side() == side(broker, tolerance / 2)
                ? deviation.side()
                : 0;
    }

    /** Gives the due brokers one move each, the worst first, until the remedy finds no more moves. */
    void correct(Draft draft, Predicate<PlannedBroker> remedy) {
        Deque<PlannedBroker> queue = brokers.stream()
                .sorted(Comparator.comparingDouble(broker -> -Math.abs(of(broker) - mean)))
                .collect(Collectors.toCollection(ArrayDeque::new));
        while (!queue.isEmpty() && !draft.isFull()) {
            PlannedBroker broker = queue.poll();
            if (due(broker) != 0 && remedy.test(broker)) {
                queue.add(broker);
            }
        }
    }

    /** Returns the best brokers to exchange data with a due broker. Only brokers below the mean receive data. */
    List<PlannedBroker> partners(PlannedBroker broker, Predicate<PlannedBroker> canReceive) {
        int side = due(broker);
        if (side < 0 && !canReceive.test(broker)) {
            return List.of();
        }
        List<PlannedBroker> sorted = brokers.stream()
                .filter(other -> side > 0 ? of(other) < mean && canReceive.test(other) : of(other) > of(broker))
                .sorted(Comparator.comparingDouble(other -> side * of(other)))
                .toList();
        Stream<PlannedBroker> sameRack =
                sorted.stream().filter(other -> other.image.rack().equals(broker.image.rack()));
        return Stream.concat(sorted.stream().limit(PARTNERS), sameRack.limit(PARTNERS))
                .distinct()
                .toList();
    }

    /**
     * Returns how much a move reduces the variance, or 0 unless the receiver ends clearly below the sender's present
     * load. The margin keeps measurement noise from reversing the move.
     */
    double gain(PlannedBroker from, PlannedBroker to, double amount) {
        double slack = of(from) - of(to) - amount;
        boolean acrossMean = of(from) > mean && of(to) < mean;
        double margin = tolerance * (amount + (acrossMean ? mean / 4 : mean));
        if (amount < NEGLIGIBLE * mean || slack <= margin) {
            return 0;
        }
        // A stalled broker is examined in every round, so sooner or later noise would exceed the normal margin.
        return isProgressing(from) || isProgressing(to) || slack > margin + tolerance * of(from) ? amount * slack : 0;
    }

    /** Returns whether the broker is due, and moves may still help it. */
    boolean isProgressing(PlannedBroker broker) {
        return due(broker) != 0 && !deviations.get(broker.id).stalled();
    }

    double mean() {
        return mean;
    }

    /**
     * Returns whether a move for another purpose leaves this resource balanced, or at least no worse.
     *
     * @param retry whether earlier rounds found no move, so that this one must pass by more than measurement noise
     */
    boolean permits(PlannedBroker from, PlannedBroker to, double amount, boolean retry) {
        if (amount < 0) {
            return permits(to, from, -amount, retry);
        }
        double margin = retry ? mean * tolerance / 3 : 0;
        double band = mean * tolerance / 2 - margin;
        return !significant
                || amount < NEGLIGIBLE * mean / (retry ? 10 : 1)
                || of(from) - of(to) >= amount + margin
                || (of(to) + amount <= mean + band && of(from) - amount >= mean - band);
    }

    /** Returns whether a due broker is far enough above the mean to justify expensive moves. */
    boolean isOverloaded(PlannedBroker broker) {
        return side(broker, isProgressing(broker) ? NARROWED * tolerance : tolerance) > 0;
    }

    /** Returns the highest tolerated load. */
    double limit() {
        return mean * (1 + tolerance);
    }

    String describe(PlannedBroker broker) {
        return broker + " has " + percent(of(broker)) + " of the mean " + resource;
    }

    String describe(PlannedBroker from, PlannedBroker to, double amount) {
        return describe(from) + " and " + to + " has " + percent(of(to)) + "; the move shifts " + percent(amount);
    }

    private String percent(double amount) {
        return Math.round(1000 * amount / mean) / 10.0 + "%";
    }
}
