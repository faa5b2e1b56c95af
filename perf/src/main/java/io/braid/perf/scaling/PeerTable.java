package io.braid.perf.scaling;

import io.braid.perf.measure.ReportedMetric;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import io.braid.perf.measure.Sample;
import io.braid.perf.measure.Table;
import java.util.List;
import java.util.stream.Stream;

/** Formats the results of one topic count as a Markdown table that marks every row in which Braid loses. */
final class PeerTable {

    private PeerTable() {}

    /** @param results the result lines, starting with Braid's */
    static String of(int topics, List<ResultLine> results) {
        Stream<String> names = results.stream().map(result -> result.string("broker"));
        Table table = new Table(Sample.number(topics) + " topics", names, "Braid against the best peer");
        for (ReportedMetric metric : ReportedMetric.of("peer table")) {
            if (metric.sample(results).isPresent()) {
                table.row(metric.title(), results.stream().map(metric::valueIn), verdict(metric, results));
            }
        }
        StringBuilder text = new StringBuilder(table.markdown() + "\n");
        for (ResultLine result : Results.where(results, line -> line.has("stopped"))) {
            String created = Sample.number(result.number("partitionsMade"));
            text.append("\n" + result.string("broker") + " stopped with " + created + " topics: "
                    + result.string("stopped") + ".\n");
        }
        return text.toString();
    }

    private static String verdict(ReportedMetric metric, List<ResultLine> results) {
        double braid = metric.valueIn(results.get(0));
        if (!Double.isFinite(braid)) {
            return "**Loses: no result**";
        }
        return metric.sample(results.subList(1, results.size()))
                .map(peers ->
                        metric.higherIsBetter() ? verdict(1 / braid, 1 / peers.max()) : verdict(braid, peers.min()))
                .orElse("No peer has a result");
    }

    private static String verdict(double braidCost, double peerCost) {
        if (braidCost == peerCost) {
            return "Equal";
        }
        double ratio = Math.max(braidCost, peerCost) / Math.min(braidCost, peerCost);
        String factor = Double.isFinite(ratio) ? ", " + Sample.number(ratio) + " times" : "";
        return braidCost > peerCost ? "**Loses" + factor + "**" : "Wins" + factor;
    }
}
