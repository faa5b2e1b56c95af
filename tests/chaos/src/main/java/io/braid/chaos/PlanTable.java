package io.braid.chaos;

import io.braid.chaos.check.Anomaly;
import io.braid.chaos.plan.Plan;
import io.braid.perf.measure.Table;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Markdown table that compares the results of Braid and Apache Kafka for each plan. */
final class PlanTable {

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
            String anomalies = each.values().stream()
                    .filter(run -> !run.anomalies().isEmpty())
                    .map(run -> run.broker() + ": " + ReportText.counts(run.anomalies()))
                    .collect(Collectors.joining("; "));
            table.row(plan.text(), seconds(each, Run::longestPauseMs), seconds(each, Run::recoveryMs), anomalies);
        });
        return table.markdown();
    }

    /** Returns the cells of Braid and Apache Kafka. */
    private static Stream<String> seconds(Map<String, Run> byBroker, ToLongFunction<Run> ms) {
        return Stream.of(byBroker.get("braid"), byBroker.get("kafka"))
                .map(run -> run == null || run.rounds() == 0
                        ? "-"
                        : String.format(Locale.ROOT, "%.1f s", ms.applyAsLong(run) / 1000.0));
    }
}
