package io.braid.perf.streams;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Wait;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Live readers. Over HTTP/1.1, they resume on the next node as a browser would behind a load balancer. One
 * thread calls the methods, and the event loop owns the connections.
 */
final class Readers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Keeps the first connections within the servers' accept queues. */
    private static final int OPENED_TOGETHER = 100;

    private final EventLoop loop;
    private final StreamApi api;
    private final List<Reader> readers = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();
    private final LatencyRecorder latencies = new LatencyRecorder();
    private final AtomicLong opened = new AtomicLong();
    private volatile long lastOpenedNs;
    private volatile String lastError = "none";

    /** Spreads the readers evenly over the streams, and waits until each has received its position. */
    Readers(EventLoop loop, List<InetSocketAddress> nodes, StreamApi api, int count, int streams, int perConnection)
            throws IOException {
        this.loop = loop;
        this.api = api;
        for (int first = 0; first < count; first += perConnection) {
            List<Reader> group = IntStream.range(first, Math.min(count, first + perConnection))
                    .mapToObj(i -> new Reader(nodes, i, i % streams))
                    .toList();
            readers.addAll(group);
            if (perConnection == 1) {
                loop.execute(group.get(0)::connect);
                closers.add(group.get(0)::close);
            } else {
                Http2Connection shared = new Http2Connection(group.stream()
                        .map(reader -> new Http2Connection.Follower(api.readTarget(reader.stream), reader::onContent))
                        .toList());
                Channel channel = HttpConnection.open(loop, nodes.get(0), shared);
                closers.add(() -> {
                    var unused = channel.close();
                });
            }
            int required = readers.size() == count ? count : readers.size() - OPENED_TOGETHER;
            if (!Wait.until(TIMEOUT, 1, () -> opened.get() >= required)) {
                throw new IOException("only " + opened + " of " + count
                        + " readers connected; raise ulimit -n or --per-connection; last error: " + lastError);
            }
        }
    }

    /** Waits for the expected deliveries, and adds their latencies and whether each arrived once and in order. */
    void putInto(ResultLine line, long expected) {
        Wait.until(TIMEOUT, 20, () -> latencies.count() >= expected);
        loop.submit(() -> {
                    long gaps = readers.stream()
                            .mapToLong(reader -> reader.events.gaps())
                            .sum();
                    long duplicates = readers.stream()
                            .mapToLong(reader -> reader.events.duplicates())
                            .sum();
                    long missing = expected - latencies.count();
                    latencies.putInto(line, "");
                    line.put("reconnects", opened.get() - readers.size())
                            .put("lastReadError", lastError)
                            .put("gaps", gaps)
                            .put("duplicates", duplicates)
                            .put("missing", missing)
                            .put("good", gaps == 0 && duplicates == 0 && missing == 0);
                })
                .syncUninterruptibly();
    }

    /** Returns the latest time at which a reader received the first event on a connection. */
    long lastOpenedNs() {
        return lastOpenedNs;
    }

    @Override
    public void close() {
        loop.submit(() -> closers.forEach(Runnable::run)).syncUninterruptibly();
    }

    private final class Reader extends HttpConnection {
        private final int stream;
        private final ReceivedEvents events = new ReceivedEvents(dueNs -> latencies.record(System.nanoTime() - dueNs));
        private boolean receiving;

        Reader(List<InetSocketAddress> nodes, int number, int stream) {
            super(loop, nodes, number);
            this.stream = stream;
        }

        @Override
        void onConnected() {
            receiving = false;
            send(api.follow(stream, events.resume()));
        }

        @Override
        void onContent(ByteBuf content) {
            if (events.onText(content.toString(StandardCharsets.ISO_8859_1)) && !receiving) {
                receiving = true;
                lastOpenedNs = System.nanoTime();
                opened.incrementAndGet();
            }
        }

        @Override
        void onEnd(int status, String error) {
            lastError = status + " " + error;
            reconnect();
        }
    }
}
