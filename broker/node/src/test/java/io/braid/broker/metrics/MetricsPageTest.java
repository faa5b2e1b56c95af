package io.braid.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.GeneratedPage;
import io.braid.broker.group.service.GroupStats;
import io.braid.broker.keys.KeyIndexer;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.queue.admin.QueueCensus;
import io.braid.broker.shard.component.StateCounters;
import io.braid.broker.shard.replica.OpenTransactionLimit;
import io.braid.broker.share.NamedTotals;
import io.braid.broker.share.QueueTotals;
import io.braid.log.state.StateBudget;
import io.braid.log.store.StoreOperation;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.runtime.NodeRuntime;
import io.micrometer.core.instrument.Meter;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.junit.jupiter.api.Test;

class MetricsPageTest {

    private static final ConnectionState CONNECTION = new ConnectionState(
            NodeRuntime.SYSTEM,
            1,
            "PLAINTEXT",
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
            Principal.ANONYMOUS);

    private static void useEverything(NodeMetrics metrics) {
        metrics.bind(Metric.MQTT_MESSAGES, () -> 0, "stored");
        metrics.bind(Metric.MQTT_OVERTAKEN, () -> 0);
        metrics.bind(Metric.MQTT_WILLS, () -> 0);
        metrics.bind(Metric.MQTT_CLIENTS_REJECTED, () -> 0);
        metrics.queues()
                .onCensus(new QueueCensus.Counts(1, List.of(new NamedTotals("workers", QueueTotals.NONE)), false));
        metrics.archive().watchRequests(StoreOperation.PUT, () -> 1, () -> 1, () -> 1, () -> 1);
        metrics.archive().reportBackups(true, 1, true);
        metrics.archive().watchCache(() -> 1, () -> 1, () -> 1);
        metrics.archive().intervals(1, 1);
        metrics.archive().checked(1, 1, true);
        metrics.archive().report(List.of(), 1, 1, 1);
        metrics.mirrors()
                .report(
                        "east",
                        new MirrorMetrics.Values(
                                new MirrorActivity.Totals(1, 0, 0, 5, 1_000, 10, 100, true), false, false, false));
        var produce = ApiCatalog.builder()
                .kafka(ApiKeys.PRODUCE)
                .build()
                .api((short) 0)
                .orElseThrow();
        metrics.requests().connectionOpened(CONNECTION);
        metrics.requests().requestReceived(CONNECTION, produce, (short) 13, 1000);
        metrics.requests().requestCompleted(CONNECTION, produce, (short) 13, 100, 2_000_000, 3_000_000);
        metrics.traffic().rejected(ApiKeys.PRODUCE, Errors.NOT_LEADER_OR_FOLLOWER);
        metrics.log().onAppended(2, 1000, 30);

        metrics.state().bindKeyIndexes(() -> KeyIndexer.Totals.NONE);
        metrics.state().bind(new StateBudget(1 << 20), new StateCounters(), new OpenTransactionLimit());
        for (Metric metric : List.of(
                Metric.SHARD_QUEUE,
                Metric.EVENT_LOOP_QUEUE,
                Metric.HANDSHAKES_WAITING,
                Metric.PURGATORY,
                Metric.SECURITY_GAPS,
                Metric.DISK_FREE,
                Metric.DISK_SLOW,
                Metric.DISK_SIZE,
                Metric.FETCH_INCOMPLETE,
                Metric.FETCH_SESSIONS_REJECTED,
                Metric.CERTIFICATE_REMAINING,
                Metric.MISSING_LOG_ELECTIONS,
                Metric.SCRUB_BYTES_READ,
                Metric.SCRUB_PENDING_BYTES,
                Metric.ERASURES_UNFINISHED,
                Metric.ERASURES_OVERDUE,
                Metric.ERASURES_TOO_SLOW,
                Metric.TOPIC_FILES,
                Metric.TOPIC_FILE_BYTES,
                Metric.TOPIC_CACHE_BYTES,
                Metric.TOPIC_FILE_FAILURES)) {
            metrics.bind(metric, () -> 7, metric.tags().stream().map(tag -> "0").toArray(String[]::new));
        }
        metrics.bind(Metric.TOPICS, () -> 12);
        metrics.traffic().produced(Uuid.ZERO_UUID, 0, 0, 100);
        metrics.traffic().publish(1, id -> Optional.of("t"));
        metrics.quotas().used("user=alice", "producer_byte_rate", 2, 1, 1000);
        metrics.quotas().publish(1_000_000_000L, List.of());
        metrics.groups()
                .onCensus(new GroupStats(
                        Map.of(new GroupStats.Kind("Classic", "Stable"), 3L),
                        List.of(new GroupStats.Lag("g", "t", 17)),
                        Set.of("wide")));
    }

    private static String scrape(NodeMetrics metrics) throws IOException {
        StringWriter text = new StringWriter();
        metrics.scrape(text);
        return text.toString();
    }

    @Test
    void mirrorLagIsPartialUntilAllPartitionsAreChecked() throws IOException {
        try (NodeMetrics metrics = new NodeMetrics(NodeRuntime.SYSTEM)) {
            metrics.mirrors()
                    .report("new", new MirrorMetrics.Values(MirrorActivity.UNKNOWN.totals(), false, false, false));
            metrics.mirrors()
                    .report("idle", new MirrorMetrics.Values(MirrorActivity.IDLE.totals(), false, false, false));

            assertThat(scrape(metrics))
                    .contains(
                            "braid_mirror_lag_partial{link=\"new\",} 1", "braid_mirror_lag_partial{link=\"idle\",} 0");
        }
    }

    @Test
    void pageMatchesTheMeters() throws IOException {
        GeneratedPage.check("reference/metrics.md", MetricsPage.text());
    }

    @Test
    void registryHoldsWhatThePageListsAndNothingElse() throws IOException {
        try (NodeMetrics metrics = new NodeMetrics(NodeRuntime.SYSTEM)) {
            useEverything(metrics);
            var info = new MetricRegistryInfo("peer-1", "braid-test", "log_worker", "a registry of Ratis");
            MetricRegistries.global().create(info).counter("flushes").inc();
            String text = scrape(metrics);
            MetricRegistries.global().remove(info);

            assertThat(text.lines()).contains("braid_ratis{component=\"log_worker\",metric=\"flushes\",} 1.0");

            Set<String> registered = metrics.registry().getMeters().stream()
                    .map(Meter::getId)
                    .map(Meter.Id::getName)
                    .collect(Collectors.toCollection(TreeSet::new));
            Set<String> listed =
                    Arrays.stream(Metric.values()).map(Metric::meter).collect(Collectors.toSet());
            Set<String> jvm = JvmMetric.ALL.stream().map(JvmMetric::meter).collect(Collectors.toSet());

            assertThat(registered).containsAll(listed);
            registered.removeAll(listed);
            registered.removeAll(jvm);
            assertThat(registered).isEmpty();
        }
    }

    @Test
    void prometheusExposesTheDocumentedNames() throws IOException {
        try (NodeMetrics metrics = new NodeMetrics(NodeRuntime.SYSTEM)) {
            useEverything(metrics);

            String text = scrape(metrics);

            for (Metric metric : Metric.values()) {
                if (metric != Metric.RATIS) {
                    assertThat(text)
                            .contains("# HELP " + MetricsPage.prometheusName(metric.meter(), metric.kind()) + " ");
                }
            }
            assertThat(text.lines())
                    .contains(
                            "braid_request_seconds_count{api=\"PRODUCE\",} 1.0",
                            "braid_request_seconds_bucket{api=\"PRODUCE\",le=\"0.005\",} 1.0",
                            "braid_request_bytes_total{api=\"PRODUCE\",} 1000.0",
                            "braid_request_handler_seconds_total{api=\"PRODUCE\",} 0.002",
                            "braid_request_errors_total{api=\"PRODUCE\",error=\"NOT_LEADER_OR_FOLLOWER\",} 1.0",
                            "braid_connections{listener=\"PLAINTEXT\",} 1.0",
                            "braid_log_append_records_total 30.0",
                            "braid_shard_thread_queue{thread=\"0\",} 7.0",
                            "braid_topics 12.0",
                            "braid_shards 0.0");
        }
    }

    @Test
    void vendorKeysHaveSeparateMeters() {
        try (NodeMetrics metrics = new NodeMetrics(NodeRuntime.SYSTEM)) {
            ApiCatalog catalog = ApiCatalog.builder()
                    .kafka(ApiKeys.PRODUCE)
                    .vendor(
                            (short) 10_000,
                            "REGISTER",
                            ApiKeys.PRODUCE.messageType::newRequest,
                            ApiKeys.PRODUCE.messageType::newResponse)
                    .build();
            for (short key : List.of((short) 0, (short) 10_000)) {
                metrics.requests().requestReceived(CONNECTION, catalog.api(key).orElseThrow(), (short) 0, 5);
            }

            assertThat(metrics.registry()
                            .get("braid.request.bytes")
                            .tag("api", "REGISTER")
                            .functionCounter()
                            .count())
                    .isEqualTo(5);
            assertThat(metrics.registry()
                            .get("braid.request.bytes")
                            .tag("api", "PRODUCE")
                            .functionCounter()
                            .count())
                    .isEqualTo(5);
        }
    }
}
