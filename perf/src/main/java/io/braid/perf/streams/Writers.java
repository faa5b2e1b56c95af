package io.braid.perf.streams;

import io.braid.perf.measure.Wait;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Connections that each have one request in flight, and repeat it after a retriable failure. One thread calls the
 * methods, and the event loop owns the connections.
 */
final class Writers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final EventLoop loop;
    private final List<Writer> writers = new ArrayList<>();
    private final AtomicLong connects = new AtomicLong();
    private final AtomicLong pending = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private volatile Supplier<Optional<String>> source = Optional::empty;
    private volatile String lastError = "none";
    private volatile boolean rejected;

    Writers(EventLoop loop, List<InetSocketAddress> nodes, int count) {
        this.loop = loop;
        for (int i = 0; i < count; i++) {
            Writer writer = new Writer(nodes, i);
            writers.add(writer);
            loop.execute(writer::connect);
        }
        Wait.forNone("writers are not connected", TIMEOUT, 1, () -> count - connects.get());
    }

    /** Queues a request after the earlier ones for the same stream. */
    void submit(int stream, String request) {
        pending.incrementAndGet();
        loop.execute(() -> writers.get(stream % writers.size()).enqueue(request));
    }

    /** Keeps all connections busy until the source is empty, and returns the number of acknowledged requests. */
    long saturate(Supplier<Optional<String>> requests) throws IOException {
        source = requests;
        loop.submit(() -> writers.forEach(Writer::refill)).syncUninterruptibly();
        drain();
        return acknowledged.get();
    }

    /** Waits until all requests are acknowledged. */
    void drain() throws IOException {
        long before = acknowledged.get();
        while (!Wait.until(TIMEOUT, 10, () -> rejected || pending.get() == 0) && acknowledged.get() > before) {
            before = acknowledged.get();
        }
        if (pending.get() > 0) {
            throw new IOException(pending + " writes were not acknowledged; last error: " + lastError);
        }
    }

    long retries() {
        return connects.get() - writers.size();
    }

    @Override
    public void close() {
        loop.submit(() -> writers.forEach(Writer::close)).syncUninterruptibly();
    }

    private final class Writer extends HttpConnection {
        private final ArrayDeque<String> requests = new ArrayDeque<>();

        Writer(List<InetSocketAddress> nodes, int number) {
            super(loop, nodes, number);
        }

        void enqueue(String request) {
            requests.add(request);
            if (requests.size() == 1) {
                send(request);
            }
        }

        void refill() {
            source.get().ifPresent(request -> {
                pending.incrementAndGet();
                enqueue(request);
            });
        }

        @Override
        void onConnected() {
            connects.incrementAndGet();
            if (!requests.isEmpty()) {
                send(requests.element());
            }
        }

        @Override
        void onContent(ByteBuf content) {}

        @Override
        void onEnd(int status, String error) {
            if (status / 100 != 2) {
                lastError = status + " " + error;
                if (status == 429 || status == 503 || status == 504) {
                    reconnect();
                } else {
                    rejected = true;
                }
                return;
            }
            requests.remove();
            if (requests.isEmpty()) {
                refill();
            } else {
                send(requests.element());
            }
            acknowledged.incrementAndGet();
            pending.decrementAndGet();
        }
    }
}
