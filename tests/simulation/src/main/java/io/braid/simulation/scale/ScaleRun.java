package io.braid.simulation.scale;

import io.braid.protocol.json.Fields;
import io.braid.simulation.SeededRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs all experiments for one cluster size: metadata size, event cost and propagation. Emits each result line as soon
 * as it is available.
 *
 * @param series the series name for the result lines
 */
record ScaleRun(String series, ClusterSize size, Plan plan, long seed, Consumer<Map<String, Object>> lines) {
    /** Whether CPU costs are measured, or are constants that make runs reproducible. */
    enum CostsFrom {
        MEASURED,
        STATED
    }

    /**
     * The experiments to run.
     *
     * @param fanOuts the gossip fan-outs to compare with pull
     * @param spreading the events whose propagation is simulated
     * @param sharing see {@link SharedResults}
     */
    record Plan(
            CostsFrom costs,
            List<Integer> fanOuts,
            List<Scenario> spreading,
            List<Scenario> scenarios,
            boolean sharing,
            boolean sizes) {}

    void run() {
        Metadata[] created = new Metadata[1];
        Measured making = Measured.once(() -> created[0] = SizedCluster.create(size));
        Metadata metadata = created[0];
        line(
                "making",
                Fields.of("makeMs", making.ns() / 1_000_000).with("makeAllocatedBytes", making.allocatedBytes()));
        Population population = Population.of(size, new SeededRandom(seed));
        Costs costs =
                plan.costs() == CostsFrom.STATED ? Costs.STATED : new CostMeasurement(metadata, population).measure();
        line("costs", costs.describe());
        line("steady", IdleClusterLoad.of(size, costs));
        if (plan.sizes()) {
            sizes(metadata);
        }
        for (Scenario scenario : plan.scenarios()) {
            ChangeSet wave = ChangeSet.of(scenario, metadata, size);
            line("happening", wave.figures(size));
            if (plan.spreading().contains(scenario)) {
                spread(wave, population, costs);
            }
        }
    }

    private void sizes(Metadata metadata) {
        SizeMeasurements sizes = new SizeMeasurements(metadata, size);
        SeededRandom chance = new SeededRandom(seed);
        line("image", sizes.image());
        line("subscription", sizes.subscription("one topic", WatchedTopics.random(size, 1, chance), metadata.image()));
        line(
                "subscription",
                sizes.subscription("ten topics", WatchedTopics.random(size, 10, chance), metadata.image()));
        line(
                "subscription",
                sizes.subscription("a thousand topics", WatchedTopics.random(size, 1_000, chance), metadata.image()));
        Metadata more = metadata.fork();
        more.apply(SizedCluster.creation(size, "clicks", 0, 1, Scenario.BIG_TOPIC_PARTITIONS));
        WatchedTopics big = new WatchedTopics(List.of(SizedCluster.topic("clicks", 0)));
        line("subscription", sizes.subscription("a topic of 10,000,000 partitions", big, more.image()));
    }

    /** Propagates the same changes by pull, and by gossip with each fan-out. */
    private void spread(ChangeSet wave, Population population, Costs costs) {
        List<Function<Propagation, Dissemination>> ways = new ArrayList<>();
        ways.add(world -> new PullDissemination(world, plan.sharing()));
        plan.fanOuts().forEach(fanOut -> ways.add(world -> new GossipDissemination(world, fanOut, plan.sharing())));
        for (var way : ways) {
            Propagation world = new Propagation(size, wave, population, costs, seed, plan.sharing());
            line("spreading", world.run(way).figures());
        }
    }

    private void line(String experiment, Map<String, Object> figures) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("workload", "scale");
        line.put("experiment", experiment);
        line.put("series", series);
        line.putAll(size.describe());
        line.putAll(figures);
        lines.accept(line);
    }
}
