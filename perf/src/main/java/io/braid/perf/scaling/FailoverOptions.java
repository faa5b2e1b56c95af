package io.braid.perf.scaling;

import io.braid.perf.measure.OneOf;
import io.braid.perf.measure.Range;
import picocli.CommandLine.Option;

/** The options of a {@link FailoverRun}; a picocli mixin. */
final class FailoverOptions {
    @Option(names = "--loaded", paramLabel = "N", description = "Failover: additional partitions under load.")
    int loaded = 48;

    @Option(names = "--rate", paramLabel = "N", description = "Failover: total records per second.")
    int rate = 2_400;

    @Option(names = "--before", paramLabel = "SECONDS", description = "Failover: load duration before the kill.")
    int beforeSeconds = 15;

    @Option(names = "--after", paramLabel = "SECONDS", description = "Failover: load duration after the kill.")
    int afterSeconds = 25;

    @Option(names = "--kill", paramLabel = "N", description = "Failover: nodes to kill together.")
    int kills = 1;

    @Option(
            names = "--kill-controller",
            description = "Failover: kill the active controller's node instead of another.")
    boolean killsController;

    @Option(names = "--silent", description = "Failover: suspend the node instead, so that its connections stay open.")
    boolean silent;

    @Range(min = 0)
    @Option(
            names = "--down",
            paramLabel = "SECONDS",
            description = "Failover: restart the nodes after this time and measure their recovery; 0 disables the"
                    + " restart.")
    int downSeconds;

    @OneOf({"kafka", "braid"})
    @Option(names = "--client", paramLabel = "kafka|braid", description = "Failover: client library.")
    String client = "kafka";
}
