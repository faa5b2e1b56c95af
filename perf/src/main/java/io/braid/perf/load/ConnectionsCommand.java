package io.braid.perf.load;

import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendLatencies;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf connections}: measures the effect of a connection storm on a producer. */
@Command(
        name = "connections",
        description = {
            "Measure the effect of a connection storm on a producer. The producer sends at a fixed --rate"
                    + " (default: 1000 per second) while another process opens many connections concurrently, with"
                    + " TLS and authentication as set in --command-config.",
            "Prints a JSON line with the producer's latency before (aloneP99Ms, ...) and during the storm"
                    + " (besideP99Ms, ...)."
        })
public final class ConnectionsCommand extends InterferenceCommand {

    @Option(names = "--connections", paramLabel = "N", description = "Connections to open.")
    private int connections = 10_000;

    @Override
    void validate() {
        super.validate();
        require(connections >= 1, "--connections must be at least 1");
    }

    @Override
    boolean measure(ResultLine line) throws IOException {
        compare(line, OpenConnectionsCommand.NAME, List.of("--connections=" + connections), opener -> {
            log("opens " + connections + " connections");
            UsageWindow window = UsageWindow.start(load.pids());
            CompletableFuture<String> opened = opener.requestLine();
            SendLatencies beside = sendUntil(opened::isDone);
            flush();
            line.put("connections", connections)
                    .put("cpuMsPerConnection", window.stop().brokerCpuSeconds() * 1e3 / connections)
                    .putAll(OpenConnectionsCommand.result(opened.join()))
                    .putAll(ProcessStats.processes(load.pids()));
            return beside;
        });
        return true;
    }
}
