package io.braid.perf.load;

import io.braid.client.ClientConfig;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.BrokerLinks;
import io.braid.client.network.EventLoops;
import io.braid.client.routing.BrokerNode;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Opens connections concurrently and retries failed ones. Its state is owned by the event loop. */
final class ConnectionStorm implements BrokerLink.Listener {
    static final Duration LIMIT = Duration.ofMinutes(5);
    private final List<ClientConfig.HostPort> addresses;
    private final BrokerLinks links;
    private final int wanted;
    private final List<BrokerLink> all = new ArrayList<>();
    private final Set<BrokerLink> open = new HashSet<>();
    private final CompletableFuture<Integer> opened = new CompletableFuture<>();
    private int failures;

    ConnectionStorm(ClientConfig config, EventLoops loops, int wanted) {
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
        var unused =
                loop.schedule(() -> link.ensure(System.nanoTime()), link.retryInNs(nowNs) + 1, TimeUnit.NANOSECONDS);
    }
}
