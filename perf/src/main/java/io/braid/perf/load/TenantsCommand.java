package io.braid.perf.load;

import io.braid.perf.measure.Feed;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadSession;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.SendLatencies;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
public final class TenantsCommand extends LoadCommand {
    private static final int DEFAULT_RATE = 1_000;
    private static final double MB = 1e6;
    private static final long CALL_SECONDS = 60;

    @Mixin
    private ProducerOptions options;

    @Option(
            names = "--quota",
            paramLabel = "BYTES",
            defaultValue = "5000000",
            description = "Quota of the throttled producer, per second (default: ${DEFAULT-VALUE}).")
    private long quota;

    @Override
    void validate() {
        load().setDefaultRate(DEFAULT_RATE);
        options.validate(spec);
        require(quota >= 1, "--quota must be at least 1");
    }

    @Override
    boolean measure(LoadSession session, LoadTopics topics, int rep) throws Exception {
        String bounded = "braid-perf-bounded-" + Long.toString(System.nanoTime(), 36);
        LoadTopics others = session.create(topics.partitions());
        limit(session.admin(), bounded, (double) quota);
        try {
            return measure(session, topics, others, bounded, rep);
        } finally {
            limit(session.admin(), bounded, null);
            session.delete(others);
        }
    }

    private boolean measure(LoadSession session, LoadTopics topics, LoadTopics others, String bounded, int rep)
            throws Exception {
        SendFailures failures = new SendFailures();
        try (ClientProcess other = ClientProcess.start(
                        load().brokers(), FloodCommand.NAME, FloodCommand.options(load(), options, others, bounded));
                LoadProducer producer = producer(options)) {
            Feed feed = Feed.even(producer, topics, load().size(), failures);
            feed.fetchMetadata();
            SteadyFeed steady = new SteadyFeed(feed, load().rate());
            log("alone");
            steady.during(load().warmUpSeconds());
            SendLatencies alone = steady.during(load().seconds());
            log("alongside the throttled producer");
            acknowledged(other);
            steady.during(load().warmUpSeconds());
            long before = acknowledged(other);
            UsageWindow window = UsageWindow.start(load().pids());
            SendLatencies beside = steady.during(load().seconds());
            UsageWindow.Usage usage = window.stop();
            long written = acknowledged(other) - before;
            producer.flush();
            ResultLine line = line(session, topics, rep).put("quota", quota);
            alone.acknowledged().putInto(line, "alone");
            beside.acknowledged().putInto(line, "beside");
            line.put("boundedMbPerS", written * (double) load().size() / MB / usage.seconds())
                    .put("cpuPercent", 100 * usage.brokerCpuSeconds() / usage.seconds());
            failures.putInto(line);
            print(line);
        }
        return failures.count() == 0;
    }

    /** Returns the number of records acknowledged to the throttled producer. The first call starts it. */
    private static long acknowledged(ClientProcess other) throws IOException {
        String records = other.requestLine().join();
        if (records.isEmpty()) {
            throw new IOException("the throttled producer exited");
        }
        return Long.parseLong(records);
    }

    /** Sets a produce quota in bytes per second, or removes it if {@code bytes} is null. */
    private static void limit(Admin admin, String clientId, Double bytes)
            throws ExecutionException, InterruptedException, TimeoutException {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, clientId)),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytes)))))
                .all()
                .get(CALL_SECONDS, TimeUnit.SECONDS);
    }
}
