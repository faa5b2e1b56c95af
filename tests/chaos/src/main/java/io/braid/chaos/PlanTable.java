package io.braid.chaos;

import io.braid.chaos.check.Anomaly;
import io.braid.chaos.plan.Plan;
import io.braid.perf.measure.Table;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A Markdown table that compares the results of Braid and Apache Kafka for each plan. */
final class PlanTable {
    private static final String NONE = "-";

    private final Map<Plan, Map<String, Run>> runs = new EnumMap<>(Plan.class);

    /**
     * The result of one plan on one broker implementation.
     *
     * @param broker braid or kafka
     * @param rounds the number of completed rounds, or 0 if this machine does not support the plan
     * @param longestPauseMs the longest time for which a partition under load acknowledged no write
     * @param recoveryMs the longest time from the end of a fault until all replicas and controllers had caught up
     * @param anomalies the anomalies in the history
     */
    record Run(
            Plan plan, String broker, int rounds, long longestPauseMs, long recoveryMs, Map<Anomaly, Long> anomalies) {}

    void add(Run run) {
        runs.computeIfAbsent(run.plan(), p -> new TreeMap<>()).put(run.broker(), run);
    }

    /** Whether all runs on a broker implementation, braid or kafka, are free of anomalies. */
    boolean valid(String broker) {
        return runs.values().stream()
                .map(each -> each.get(broker))
                .allMatch(run -> run == null || run.anomalies().isEmpty());
    }

    @Override
    public String toString() {
        Table table = new Table(
                "plan", "longest pause, Braid", "Apache Kafka", "recovery time, Braid", "Apache Kafka", "anomalies");
        runs.forEach((plan, each) -> {
            Run braid = each.get("braid");
            Run kafka = each.get("kafka");
            String anomalies = each.values().stream()
                    .filter(run -> !run.anomalies().isEmpty())
                    .map(PlanTable::describeAnomalies)
                    .collect(Collectors.joining("; "));
            table.row(plan.text(), pause(braid), pause(kafka), recoveryTime(braid), recoveryTime(kafka), anomalies);
        });
        return table.markdown();
    }

    private static String pause(Run run) {
        return run == null || run.rounds() == 0 ? NONE : seconds(run.longestPauseMs());
    }

    private static String recoveryTime(Run run) {
        return run == null || run.rounds() == 0 ? NONE : seconds(run.recoveryMs());
    }

    private static String describeAnomalies(Run run) {
        return run.broker() + ": "
                + run.anomalies().entrySet().stream()
                        .map(anomaly ->
                                anomaly.getValue() + " " + anomaly.getKey().text())
                        .collect(Collectors.joining(", "));
    }

    private static String seconds(long ms) {
        return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
    }
}
