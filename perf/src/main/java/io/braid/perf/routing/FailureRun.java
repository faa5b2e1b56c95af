package io.braid.perf.routing;

import io.braid.perf.routing.RoutingClient.Load;
import io.braid.perf.routing.StrategyResult.Event;
import io.braid.perf.routing.StrategyResult.Outcome;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the failure scenarios for one strategy. The cluster is healthy before and after. Blocks. */
final class FailureRun {
    static final int VICTIM = RoutingCluster.NODES; // Not the gateway node.

    private static final long OUTAGE_MS = 5_000;

    private final RoutingCluster cluster;
    private final RoutingMode strategy;
    private final Load load;

    FailureRun(RoutingCluster cluster, RoutingMode strategy, Load load) {
        this.cluster = cluster;
        this.strategy = strategy;
        this.load = load;
    }

    Map<Event, Outcome> run() throws IOException, InterruptedException {
        cluster.prefer(VICTIM - 1); // One node leads all partitions, so its failure affects every record.
        cluster.electAll();
        Map<Event, Outcome> trouble = new EnumMap<>(Event.class);
        try (RoutingClient client = RoutingClient.steady(cluster, strategy, load)) {
            client.during(() -> TimeUnit.SECONDS.sleep(1));
            trouble.put(Event.KILLED, outcome(client.during(() -> {
                cluster.kill(VICTIM);
                TimeUnit.MILLISECONDS.sleep(OUTAGE_MS);
            })));
            cluster.restart(VICTIM);
            cluster.electAll();
            trouble.put(Event.RESTARTED, outcome(client.during(() -> {
                cluster.stop(VICTIM);
                cluster.restart(VICTIM);
            })));
            trouble.put(Event.ALONE, outcome(client.during(() -> cluster.killControllerFor(OUTAGE_MS))));
            cluster.prefer(VICTIM - 2);
            cluster.electAll(); // The producer is idle, so its metadata becomes stale.
            trouble.put(Event.OLD_MAP, outcome(client.during(() -> TimeUnit.SECONDS.sleep(1))));
        }
        return trouble;
    }

    private static Outcome outcome(SteadyLoad sent) {
        double[] ms = sent.ascendingMs();
        return new Outcome(sent.failed(), ms.length == 0 ? Double.NaN : ms[ms.length - 1]);
    }
}
