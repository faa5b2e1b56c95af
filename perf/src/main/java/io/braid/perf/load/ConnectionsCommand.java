package io.braid.perf.load;

import io.braid.client.ClientConfig;
import io.braid.client.network.EventLoops;
import io.braid.perf.measure.ChildProcess;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.SendLatencies;
import io.braid.perf.wire.BoringSslContext;
import java.io.IOException;
import java.util.Map;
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
    private static final int WARM_UP_CONNECTIONS = 200;

    @Option(names = "--connections", paramLabel = "N", description = "Connections to open.")
    private int connections = 10_000;

    @Override
    void measure(ResultLine line) throws IOException {
        compare(line, topics, opener -> {
            log("opens " + connections + " connections");
            UsageWindow window = UsageWindow.start(cluster.pids());
            CompletableFuture<String> opened = opener.requestLine();
            SendLatencies beside = sendUntil(opened::isDone);
            flush();
            if (opened.join().isEmpty()) {
                throw new IOException("the background process could not open all connections");
            }
            line.put("connections", connections)
                    .put("cpuMsPerConnection", window.stop().brokerCpuSeconds() * 1e3 / connections)
                    .putAll(ResultLine.parse(opened.join()))
                    .putAll(ProcessStats.processes(cluster.pids()));
            return beside;
        });
    }

    /** Opens the connections on request, and keeps them open until the parent closes the pipe. */
    @Override
    void runInBackground() throws Exception {
        ClientConfig.Builder client = ClientConfig.builder(cluster.brokers().bootstrap())
                .clientId("braid-perf-connections")
                .connectTimeout(ConnectionStorm.LIMIT);
        cluster.brokers().applyTo(client);
        BoringSslContext.of(cluster.brokers()).ifPresent(tls -> client.tls(tls, true));
        try (EventLoops loops = EventLoops.own()) {
            new ConnectionStorm(client.build(), loops, Math.min(WARM_UP_CONNECTIONS, connections)).openAndClose();
            ConnectionStorm all = new ConnectionStorm(client.build(), loops, connections);
            ChildProcess.serve(() -> {
                long startedNs = System.nanoTime();
                int failed = all.open();
                double seconds = (System.nanoTime() - startedNs) / 1e9;
                return new ResultLine(Map.of("openedSeconds", seconds))
                        .put("connectFailures", failed)
                        .text();
            });
        }
    }
}
