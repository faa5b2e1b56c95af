package io.braid.client.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.ClientConfig;
import io.braid.client.routing.BrokerNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BrokerLinkTest {
    private static final int LINKS = 50;

    @Test
    void listenerThatDisconnectsManyLinksIsProbedOnce() throws Exception {
        AtomicInteger accepted = new AtomicInteger();
        CountDownLatch down = new CountDownLatch(LINKS);
        try (ServerSocket server = new ServerSocket(0, LINKS, InetAddress.getLoopbackAddress());
                EventLoops loops = EventLoops.own()) {
            Thread serving = new Thread(() -> hangUp(server, accepted));
            serving.setDaemon(true);
            serving.start();
            BrokerLink.Listener listener = new BrokerLink.Listener() {
                @Override
                public void onReady(BrokerLink link) {}

                @Override
                public void onDown(BrokerLink link, Throwable cause) {
                    down.countDown();
                }
            };
            ClientConfig config =
                    ClientConfig.builder("127.0.0.1:" + server.getLocalPort()).build();
            BrokerLinks links = new BrokerLinks(config, loops, new Random(1), listener);
            links.eventLoop().execute(() -> {
                for (int i = 0; i < LINKS; i++) {
                    links.to(new BrokerNode(i, "127.0.0.1", server.getLocalPort(), ""), System.nanoTime());
                }
            });
            assertThat(down.await(50, TimeUnit.SECONDS)).isTrue();
            assertThat(accepted.get()).isBetween(LINKS + 1, LINKS + LINKS / 2);
            links.eventLoop().submit(links::close).get();
        }
    }

    /** Disconnects all links together, and later connections immediately. */
    private static void hangUp(ServerSocket server, AtomicInteger accepted) {
        List<Socket> first = new ArrayList<>();
        try {
            while (true) {
                Socket socket = server.accept();
                first.add(socket);
                if (accepted.incrementAndGet() >= LINKS) {
                    for (Socket one : first) {
                        assertThat(one.getInputStream().readNBytes(4)).hasSize(4);
                        one.getInputStream().skipNBytes(one.getInputStream().available());
                        one.close();
                    }
                    first.clear();
                }
            }
        } catch (IOException e) {
            // the test is over
        }
    }

    @Test
    void slowBrokerGetsLongerConnectTimeout() {
        try (EventLoops loops = EventLoops.own()) {
            Connector connector = new Connector(
                    ClientConfig.builder("127.0.0.1:1")
                            .connectTimeout(Duration.ofSeconds(5))
                            .build(),
                    loops.next());
            assertThat(List.of(0, 1, 2, 3, 4, 1_000))
                    .extracting(times -> connector.responseTimeout(times).toSeconds())
                    .containsExactly(5L, 10L, 20L, 40L, 40L, 40L);
        }
    }
}
