package io.braid.perf.load;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.ChildProcess;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.SendLatencies;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf tenants}: measures how a client that saturates its quota affects another client. */
@Command(
        name = "tenants",
        description = {
            "Measure how a client that saturates its quota affects another client. One producer sends at"
                    + " a fixed --rate (default: 1000 per second) for --seconds alone, then for --seconds alongside"
                    + " a throttled producer in another process.",
            "Prints a JSON line with the first producer's latency alone (aloneP99Ms, ...) and alongside"
                    + " the other (besideP99Ms, ...), and the throttled producer's throughput (boundedMbPerS)."
        })
public final class TenantsCommand extends InterferenceCommand {

    @Option(names = "--quota", paramLabel = "BYTES", description = "Quota of the throttled producer, per second.")
    private long quota = 5_000_000;

    @Override
    void measure(ResultLine line) throws IOException {
        LoadTopics others = create(topics.partitions());
        limit(clientId(others), (double) quota);
        defer(() -> limit(clientId(others), null));
        compare(line, others, other -> {
            log("alongside the throttled producer");
            acknowledged(other);
            sendFor(time.warmUpSeconds);
            long before = acknowledged(other);
            UsageWindow window = UsageWindow.start(cluster.pids());
            SendLatencies beside = sendFor(time.seconds);
            UsageWindow.Usage usage = window.stop();
            long written = acknowledged(other) - before;
            line.put("quota", quota)
                    .put("boundedMbPerS", written * (double) size / MB / usage.seconds())
                    .put("cpuPercent", usage.cpuPercent());
            return beside;
        });
    }

    /** Produces at full speed from the first request, and responds with the number of acknowledged records. */
    @Override
    void runInBackground() throws Exception {
        LoadProducer producer = producer(settings().with("client.id", clientId(topics)));
        Feed feed = feed(producer);
        SendLatencies times = new SendLatencies();
        Driver flood = new Driver();
        ChildProcess.serve(() -> {
            flood.throwIfFailed();
            if (flood.isDone()) {
                flood.start("perf-flood", () -> feed.fullSpeed(TimeUnit.HOURS.toNanos(1), times));
            }
            return times.acknowledged().count() * Feed.SAMPLED;
        });
        producer.close(Duration.ZERO);
    }

    private static String clientId(LoadTopics throttled) {
        return "braid-perf-bounded-" + throttled.prefix();
    }

    /** Returns the number of records acknowledged to the throttled producer. The first call starts it. */
    private static long acknowledged(ChildProcess other) throws IOException {
        String records = other.requestLine().join();
        if (records.isEmpty()) {
            throw new IOException("the throttled producer exited");
        }
        return Long.parseLong(records);
    }

    /** Sets a produce quota in bytes per second, or removes it if {@code bytes} is null. */
    private void limit(String clientId, Double bytes) {
        var change = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, clientId)),
                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytes)));
        AdminCalls.get(admin().alterClientQuotas(List.of(change)).all());
    }
}
