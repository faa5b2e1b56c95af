package io.braid.perf.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.plot.Plot;
import io.braid.perf.plot.Plot.Line;
import io.braid.perf.plot.Plot.Point;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FleetPlotsTest {

    @Test
    void latestResultIsPlottedAndKafkaEndsWhereItStopped() {
        ResultLine stopped = line("kafka", 100_000, 99);
        stopped.put("stopped", "too many open files");

        List<Plot> plots = new FleetPlots(List.of(
                        line("braid", 100_000, 30),
                        line("braid", 1_000, 10),
                        line("braid", 100_000, 20),
                        line("kafka", 1_000, 40),
                        stopped))
                .plots();

        assertThat(plots).extracting(Plot::name).containsExactly("cpu");
        assertThat(plots.get(0).series())
                .containsExactly(
                        new Plot.Series(
                                "Braid: append", 0, Line.SOLID, List.of(new Point(1_000, 10), new Point(100_000, 20))),
                        new Plot.Series("Kafka: append", 0, Line.DASHED, List.of(new Point(1_000, 40))));
    }

    @Test
    void scalingChartNamesWhereABrokerStopped() {
        ResultLine reached = line("kafka", 1_000, 40);
        reached.put("heapAfterGcBytes", 200_000_000L);
        ResultLine stopped = line("kafka", 100_000, 99);
        stopped.put("stopped", "too many open files: 20,000 descriptors were open");

        assertThat(new FleetPlots(List.of(reached, stopped)).plots())
                .filteredOn(plot -> plot.name().equals("scaling"))
                .flatExtracting(Plot::series)
                .extracting(Plot.Series::name)
                .containsExactly("Apache Kafka (did not reach 100,000: too many open files)");
    }

    private static ResultLine line(String broker, long partitions, double cpuMicros) {
        return new ResultLine(Map.of(
                "workload",
                "fleet",
                "broker",
                broker,
                "scenario",
                "append",
                "filledBy",
                "partitions",
                "partitions",
                partitions,
                "replicas",
                1L,
                "cpuMicrosPerRecord",
                cpuMicros));
    }
}
