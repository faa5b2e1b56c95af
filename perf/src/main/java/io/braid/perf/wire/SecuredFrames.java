package io.braid.perf.wire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** Frames over TLS, SASL or both, using the network layer of kafka-clients. */
final class SecuredFrames implements Frames {
    private static final String ID = "0";
    private static final long POLL_MS = 1_000;

    private final Metrics metrics = new Metrics();
    private final Selector selector;
    private final ArrayDeque<ByteBuffer> received = new ArrayDeque<>();

    /**
     * Connects and completes the handshakes.
     *
     * @param settings a kafka-clients configuration
     */
    SecuredFrames(InetSocketAddress address, Map<String, Object> settings) throws IOException {
        LogContext log = new LogContext();
        selector = new Selector(
                Selector.NO_IDLE_TIMEOUT_MS,
                metrics,
                Time.SYSTEM,
                "braid-perf",
                ClientUtils.createChannelBuilder(new AdminClientConfig(settings), Time.SYSTEM, log),
                log);
        try {
            selector.connect(ID, address, Selectable.USE_DEFAULT_BUFFER_SIZE, Selectable.USE_DEFAULT_BUFFER_SIZE);
            while (!selector.isChannelReady(ID)) {
                poll();
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public void send(ByteBuffer frame) throws IOException {
        selector.send(new NetworkSend(ID, new ByteBufferSend(frame)));
        do {
            poll();
        } while (selector.completedSends().isEmpty());
    }

    @Override
    public ByteBuffer receive() throws IOException {
        while (received.isEmpty()) {
            poll();
        }
        return received.remove();
    }

    private void poll() throws IOException {
        selector.poll(POLL_MS);
        selector.completedReceives().forEach(one -> received.add(one.payload()));
        ChannelState end = selector.disconnected().get(ID);
        if (end != null) {
            throw new IOException("the node closed the connection", end.exception());
        }
    }

    @Override
    public void close() {
        selector.close();
        metrics.close();
    }
}
