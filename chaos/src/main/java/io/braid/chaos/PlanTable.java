package io.braid.chaos;

import io.braid.chaos.check.Anomaly;
import io.braid.chaos.plan.Plan;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What came of each plan, Braid and Apache Kafka side by side, as a table in Markdown. */
final class PlanTable {
    private static final String NONE = "-";

    private final Map<Plan, Map<String, Run>> runs = new EnumMap<>(Plan.class);

    /**
     * One plan with one broker.
     *
     * @param broker braid or kafka
     * @param rounds that could be done; 0 if the plan is not possible here
     * @param longestPauseMs without an acknowledged write to some partition that was written to
     * @param wholeAgainMs from the end of a fault until all replicas and controllers were up to date, at most
     * @param anomalies in the history
     */
    record Run(
            Plan plan,
            String broker,
            int rounds,
            long longestPauseMs,
            long wholeAgainMs,
            Map<Anomaly, Long> anomalies) {}

    void add(Run run) {
        runs.computeIfAbsent(run.plan(), p -> new TreeMap<>()).put(run.broker(), run);
    }

    /** Whether all histories of a broker are valid. */
    boolean valid(String broker) {
        return runs.values().stream()
                .map(each -> each.get(broker))
                .allMatch(run -> run == null || run.anomalies().isEmpty());
    }

    @Override
    public String toString() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "| plan | longest pause, Braid | Apache Kafka | whole again after, Braid | Apache Kafka | what was wrong |");
        lines.add("|---|---|---|---|---|---|");
        runs.forEach((plan, each) -> {
            Run braid = each.get("braid");
            Run kafka = each.get("kafka");
            lines.add("| " + plan.text() + " | "
                    + String.join(
                            " | ",
                            pause(braid),
                            pause(kafka),
                            whole(braid),
                            whole(kafka),
                            each.values().stream()
                                    .filter(run -> !run.anomalies().isEmpty())
                                    .map(PlanTable::wrong)
                                    .collect(Collectors.joining("; ")))
                    + " |");
        });
        return String.join("\n", lines);
    }

    private static String pause(Run run) {
        return run == null || run.rounds() == 0 ? NONE : seconds(run.longestPauseMs());
    }

    private static String whole(Run run) {
        return run == null || run.rounds() == 0 ? NONE : seconds(run.wholeAgainMs());
    }

    private static String wrong(Run run) {
        return run.broker() + ": "
                + run.anomalies().entrySet().stream()
                        .map(anomaly ->
                                anomaly.getValue() + " " + anomaly.getKey().text())
                        .collect(Collectors.joining(", "));
    }

    private static String seconds(long ms) {
        return String.format("%.1f s", ms / 1000.0);
    }
}
