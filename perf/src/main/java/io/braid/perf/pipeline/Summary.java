package io.braid.perf.pipeline;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Sample;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Summarizes the rounds of one scenario on one broker. Owned by one thread. */
final class Summary {
    private final String broker;
    private final Scenario scenario;
    private final Map<Integer, List<Map<String, Object>>> runsBySize = new TreeMap<>();

    Summary(String broker, Scenario scenario) {
        this.broker = broker;
        this.scenario = scenario;
    }

    void add(int size, Map<String, Object> run) {
        runsBySize.computeIfAbsent(size, key -> new ArrayList<>()).add(run);
    }

    /** Returns a line per size, with the median of each metric and its ratio to the median at the smallest size. */
    List<ResultLine> lines() {
        Map<String, Double> baselines = new HashMap<>();
        List<ResultLine> lines = new ArrayList<>();
        runsBySize.forEach((size, runs) -> {
            ResultLine line = new ResultLine("pipeline-summary")
                    .put("broker", broker)
                    .put("scenario", scenario.toString())
                    .put("partitions", size)
                    .put("rounds", runs.size());
            for (String metric : scenario.metrics()) {
                if (runs.stream().allMatch(run -> run.get(metric) != null)) {
                    double median = Sample.of(runs, run -> ((Number) run.get(metric)).doubleValue())
                            .median();
                    baselines.putIfAbsent(metric, median);
                    line.put(metric, median).put(metric + "Ratio", median / baselines.get(metric));
                }
            }
            lines.add(line);
        });
        return lines;
    }
}
