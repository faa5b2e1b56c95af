package io.braid.perf.routing;

import io.braid.client.ClientConfig;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerBuilder;
import io.braid.client.producer.Serializer;
import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ReportedMetric;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Table;
import io.braid.perf.measure.load.Acknowledgments;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.SteadyLoad;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options and life cycle that the routing experiments share. */
abstract class RoutingExperiment extends Benchmark {

    @Option(names = "--partitions", description = "Partitions of the topic.")
    int partitions = 12;

    @Range(min = 0)
    @Option(names = "--size", description = "Value size in bytes.")
    int size = 1024;

    @Option(names = "--heap", description = "Heap size per node.")
    String heap = "512m";

    RoutingCluster cluster;

    final void startCluster(boolean separateController) throws IOException, InterruptedException {
        log("starting the nodes");
        cluster = new RoutingCluster(newDirectory(), heap, partitions, separateController);
        defer(cluster::close);
        cluster.start();
    }

    /** Returns a producer builder whose client finds leaders in the given mode. */
    final ProducerBuilder<byte[], byte[]> builder(RoutingMode mode, Consumer<ClientConfig.Builder> overrides) {
        String bootstrap = mode == RoutingMode.GATEWAY ? cluster.gateway() : cluster.bootstrap();
        return Producer.builder(bootstrap, Serializer.bytes(), Serializer.bytes())
                .client(client ->
                        overrides.accept(client.watch(mode == RoutingMode.WATCH).clientId("routing-" + mode.text())));
    }

    /** Sends single records at a fixed rate while the task runs. */
    final Acknowledgments sendDuring(LoadProducer producer, int rate, Driver.Task task) throws Exception {
        return new SteadyLoad(producer, cluster.topic(), partitions, rate, size).during(task);
    }

    /** Returns a table with a row per metric, and a column per line that is named by one of its fields. */
    static String table(String metrics, String field, List<ResultLine> lines) {
        Table table = new Table("", lines.stream().map(line -> line.string(field)));
        ReportedMetric.of(metrics)
                .forEach(metric -> table.row(metric.title(), lines.stream().map(metric::valueIn)));
        return table.markdown();
    }

    /** Returns the allowed value with the given name, or throws a usage error. */
    final <T> T choose(String name, Function<T, String> nameOf, List<T> allowed) {
        List<String> names = allowed.stream().map(nameOf).toList();
        require(names.contains(name), "unknown value '" + name + "'; use one of " + String.join(", ", names));
        return allowed.get(names.indexOf(name));
    }

    final ResultLine line(int rate) {
        return new ResultLine(spec.name())
                .put("broker", "braid")
                .put("client", "braid")
                .put("partitions", partitions)
                .put("rate", rate)
                .put("size", size);
    }
}
