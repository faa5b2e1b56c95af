package io.braid.perf.pipeline;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Summarizes the rounds of one scenario on one broker. Pure. */
final class Summary {
    private Summary() {}

    /** Returns a line per size, with the median of each metric and its ratio to the median at the smallest size. */
    static List<ResultLine> of(String broker, Scenario scenario, List<ResultLine> rounds) {
        Map<String, Double> baselines = new HashMap<>();
        List<ResultLine> lines = new ArrayList<>();
        new TreeMap<>(Results.group(rounds, run -> (long) run.number("partitions"))).forEach((size, runs) -> {
            ResultLine line = new ResultLine("pipeline-summary")
                    .put("broker", broker)
                    .put("scenario", scenario.toString())
                    .put("partitions", size)
                    .put("rounds", runs.size());
            for (String metric : scenario.metrics()) {
                if (runs.stream().allMatch(run -> run.has(metric))) {
                    double median = Results.median(runs, metric);
                    baselines.putIfAbsent(metric, median);
                    line.put(metric, median).put(metric + "Ratio", median / baselines.get(metric));
                }
            }
            lines.add(line);
        });
        return lines;
    }
}
