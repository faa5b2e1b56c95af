package io.braid.perf.streams;

import io.braid.perf.measure.BrokerMemory;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.FixedSchedule;
import io.braid.perf.nodes.Ports;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The loads on one API of one server. Each measurement adds its figures to a result line. Owned by one thread. */
final class StreamLoad {
    private static final int WRITERS = 100;

    /** Enough writers to send the records that were due during a failover soon after it. */
    private static final int CLUSTER_WRITERS = 500;

    private final EventLoop loop;
    private final StreamServer server;
    private final StreamApi api;
    private final String value;
    private final int readersPerConnection;
    private final AtomicInteger streams = new AtomicInteger();
    private int producerEpoch;

    StreamLoad(EventLoop loop, StreamServer server, StreamApi api, int valueBytes, int readersPerConnection) {
        this.readersPerConnection = readersPerConnection;
        this.loop = loop;
        this.server = server;
        this.api = api;
        this.value = "x".repeat(valueBytes);
    }

    /** Creates the streams that the measurements use. */
    StreamLoad withStreams(int count) throws IOException {
        if (api == StreamApi.KEYS) {
            try (Writers admin = new Writers(loop, server.addresses(Ports.ADMIN), 1)) {
                admin.submit(0, StreamApi.CREATE_KEYED_TOPIC);
                admin.drain();
            }
        }
        try (Writers writers = new Writers(loop, server.addresses(), WRITERS)) {
            writers.saturate(() -> streams.get() < count ? Optional.of(creation()) : Optional.empty());
        }
        return this;
    }

    private String creation() {
        return api.create(streams.getAndIncrement(), value);
    }

    void create(ResultLine line, int seconds, int connections) throws IOException {
        saturate(line, seconds, connections, this::creation);
    }

    void append(ResultLine line, int seconds, int connections) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        saturate(line, seconds, connections, () -> api.append(random.nextInt(streams.get()), "", value));
    }

    private void saturate(ResultLine line, int seconds, int connections, Supplier<String> requests) throws IOException {
        try (Writers writers = new Writers(loop, server.addresses(), connections)) {
            UsageWindow window = UsageWindow.start(server.cluster().pids());
            long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            long records =
                    writers.saturate(() -> System.nanoTime() < endNs ? Optional.of(requests.get()) : Optional.empty());
            line.put("connections", connections).put("streams", streams.get());
            putUsage(line, window.stop(), writers, records);
        }
    }

    /** Measures the memory of idle readers of different streams. */
    void idle(ResultLine line, int count) throws IOException, InterruptedException {
        BrokerMemory before = BrokerMemory.of(server.cluster().pids());
        Readers readers = new Readers(loop, server.addresses(), api, count, count, readersPerConnection);
        try (readers) {
            BrokerMemory.of(server.cluster().pids()).putGrowth(line.put("readers", count), before, count);
        }
    }

    /**
     * Appends at a fixed total rate, and measures each delivery from the time at which its append was due.
     *
     * @param victim the node to kill after a quarter of the time
     */
    void deliver(ResultLine line, int seconds, int readerCount, int rate, OptionalInt victim)
            throws IOException, InterruptedException {
        int used = Math.min(readerCount, streams.get());
        long records = (long) rate * seconds;
        boolean replicated = server.cluster().size() > 1;
        String producer = "Producer-Id: perf\r\nProducer-Epoch: " + producerEpoch++ + "\r\nProducer-Seq: ";
        try (Readers readers = new Readers(loop, server.addresses(), api, readerCount, used, readersPerConnection);
                Writers writers =
                        new Writers(loop, server.addresses(), Math.min(used, replicated ? CLUSTER_WRITERS : WRITERS))) {
            UsageWindow window = UsageWindow.start(
                    victim.isPresent() ? List.of() : server.cluster().pids());
            FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
            for (long i = 0; i < records; i++) {
                int stream = (int) (i % used);
                long sequence = i / used;
                String numbered = ReceivedEvents.value(sequence, schedule.await(i), value.length());
                writers.submit(stream, api.append(stream, replicated ? producer + sequence + "\r\n" : "", numbered));
                if (victim.isPresent() && i == records / 4) {
                    server.cluster().kill(victim.getAsInt());
                }
            }
            writers.drain();
            readers.putInto(line.put("readers", readerCount).put("streams", used), records * readerCount / used);
            putUsage(line, window.stop(), writers, records);
            if (victim.isPresent()) {
                line.put("killedNode", victim.getAsInt())
                        .put("reconnectedMs", (readers.lastOpenedNs() - schedule.dueNs(records / 4)) / 1e6);
            }
        }
    }

    private void putUsage(ResultLine line, UsageWindow.Usage usage, Writers writers, long records) {
        line.put("broker", server.name()).putRate(records, usage.seconds()).put("retries", writers.retries());
        usage.putInto(line, records, records * value.length());
    }
}
