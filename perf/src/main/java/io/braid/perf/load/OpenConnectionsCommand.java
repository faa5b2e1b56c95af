package io.braid.perf.load;

import io.braid.client.ClientConfig;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.BrokerLinks;
import io.braid.client.network.EventLoops;
import io.braid.client.routing.BrokerNode;
import io.braid.perf.measure.BrokerOptions;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.wire.BoringSslContext;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The child process of {@code braid perf connections}. It opens the connections on the first request. */
@Command(
        name = OpenConnectionsCommand.NAME,
        hidden = true,
        description = "Open connections for braid perf connections.")
public final class OpenConnectionsCommand extends PerfCommand {
    static final String NAME = "open-connections";

    private static final int TRIED = 200;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @Mixin
    private BrokerOptions options;

    @Option(names = "--connections", required = true)
    private int connections;

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException, TimeoutException {
        PrintWriter out = out();
        ClientConfig.Builder client = ClientConfig.builder(options.brokers().bootstrap())
                .clientId("braid-perf-connections")
                .connectTimeout(LIMIT);
        options.brokers().applyTo(client);
        BoringSslContext.of(options.brokers()).ifPresent(tls -> client.tls(tls, true));
        try (EventLoops loops = EventLoops.own()) {
            new Opening(client.build(), loops, Math.min(TRIED, connections)).openAndClose();
            ClientProcess.ready(out);
            if (!ClientProcess.awaitRequest()) {
                return 0;
            }
            Opening all = new Opening(client.build(), loops, connections);
            long startedNs = System.nanoTime();
            int failures = all.open();
            new ResultLine(NAME)
                    .put("openedSeconds", (System.nanoTime() - startedNs) / 1e9)
                    .put("connectFailures", failures)
                    .print(out);
            while (ClientProcess.awaitRequest()) {
                // Keep the connections open until the parent closes the pipe.
            }
            return 0;
        }
    }

    /**
     * Parses the line that the child process printed.
     *
     * @throws IOException if the process failed
     */
    static Map<String, Object> result(String line) throws IOException {
        if (!line.startsWith("{")) {
            throw new IOException("the background process could not open all connections");
        }
        Map<String, Object> members = new HashMap<>(ResultLine.parse(line));
        members.keySet().removeAll(List.of("workload", "at"));
        return members;
    }

    /** Opens connections concurrently and retries failed ones. Its state is owned by the event loop. */
    private static final class Opening implements BrokerLink.Listener {
        private final List<ClientConfig.HostPort> addresses;
        private final BrokerLinks links;
        private final int wanted;
        private final List<BrokerLink> all = new ArrayList<>();
        private final Set<BrokerLink> open = new HashSet<>();
        private final CompletableFuture<Integer> opened = new CompletableFuture<>();
        private int failures;

        Opening(ClientConfig config, EventLoops loops, int wanted) {
            this.addresses = config.bootstrap();
            this.links = new BrokerLinks(config, loops, new Random(1), this);
            this.wanted = wanted;
        }

        /** Waits until all connections are open, and returns the number of failed attempts and lost connections. */
        int open() throws InterruptedException, ExecutionException, TimeoutException {
            links.eventLoop().execute(this::begin);
            return opened.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }

        void openAndClose() throws InterruptedException, ExecutionException, TimeoutException {
            open();
            links.eventLoop().submit(() -> all.forEach(BrokerLink::close)).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }

        private void begin() {
            for (int i = 0; i < wanted; i++) {
                ClientConfig.HostPort to = addresses.get(i % addresses.size());
                BrokerLink link = links.make(new BrokerNode(i, to.host(), to.port(), ""), this);
                all.add(link);
                link.ensure(System.nanoTime());
            }
        }

        @Override
        public void onReady(BrokerLink link) {
            open.add(link);
            if (open.size() == wanted) {
                opened.complete(failures);
            }
        }

        @Override
        public void onDown(BrokerLink link, Throwable cause) {
            open.remove(link);
            failures++;
            EventLoop loop = links.eventLoop();
            long nowNs = System.nanoTime();
            var unused = loop.schedule(
                    () -> link.ensure(System.nanoTime()), link.retryInNs(nowNs) + 1, TimeUnit.NANOSECONDS);
        }
    }
}
