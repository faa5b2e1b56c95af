package io.braid.broker.node.operation;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.access.Caller;
import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.handler.ClientSoftware;
import io.braid.broker.node.Limit;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.telemetry.ClientInstance;
import io.braid.broker.telemetry.ClientTelemetry;
import io.braid.broker.telemetry.OtlpReader;
import io.braid.broker.telemetry.PushTelemetryHandler;
import io.braid.broker.telemetry.PushedMetrics;
import io.braid.broker.telemetry.Series;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.telemetry.internals.ClientTelemetryUtils;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests client telemetry with Kafka's Java clients, and its limits with handwritten pushes. */
@Timeout(180)
class ClientTelemetryTest {
    private static final int MAX_BYTES = 100_000;
    private static final int MAX_SERIES_PER_CLIENT = 50;
    private static final ConfigResource SUBSCRIPTION = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "test");

    @TempDir
    static Path data;

    private static TestNode node;
    private static Admin admin;
    private static TestHttpClient http;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.start(
                data,
                "listeners",
                "PLAINTEXT://127.0.0.1:0,GATE://127.0.0.1:0",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,GATE:PLAINTEXT",
                "listener.name.gate.gateway",
                "true",
                "telemetry.max.bytes",
                Integer.toString(MAX_BYTES),
                "telemetry.max.series.per.client",
                Integer.toString(MAX_SERIES_PER_CLIENT));
        admin = node.admin();
        http = new TestHttpClient(node.adminAddress());
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @AfterEach
    void unsubscribe() throws Exception {
        alter(OpType.DELETE, Map.of("metrics", "", "match", "", "interval.ms", ""));
    }

    @Test
    void apisAreAdvertisedOnlyWhileASubscriptionExists() throws Exception {
        assertThat(advertised()).contains(ApiKeys.PRODUCE.id).noneMatch(ClientTelemetry::hasApi);
        subscribe("*", "", 1000);
        assertThat(advertised()).contains(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS.id, ApiKeys.PUSH_TELEMETRY.id);
        unsubscribe();
        assertThat(advertised()).noneMatch(ClientTelemetry::hasApi);
    }

    @Test
    void prometheusShowsTheSubscribedMetricsOfMatchingClientsUntilTheSubscriptionEnds() throws Exception {
        subscribe(
                "org.apache.kafka.producer.topic.record.send,org.apache.kafka.consumer.connection.count",
                "client_id=watched-.*,client_software_name=apache-kafka-java",
                100);
        admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
        try (var producer = node.producer("client.id", "watched-p", "bootstrap.servers", node.bootstrap(1));
                var other = node.producer("client.id", "other");
                var consumer = node.consumer("client.id", "watched-c")) {
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>("t", new byte[1])).get();
                other.send(new ProducerRecord<>("t", new byte[1])).get();
            }
            consumer.assign(List.of(new TopicPartition("t", 0)));
            String sent = "kafka_client_producer_topic_record_send_total{client_id=\"watched-p\",client_instance_id=\""
                    + producer.clientInstanceId(Duration.ofMinutes(1)) + "\",user=\"ANONYMOUS\",topic=\"t\"} 3.0\n";
            await("the metrics of both clients appear").untilAsserted(() -> {
                consumer.poll(Duration.ofMillis(50));
                assertThat(scrape())
                        .contains(
                                sent,
                                "# TYPE kafka_client_producer_topic_record_send_total counter\n",
                                "kafka_client_consumer_connection_count{client_id=\"watched-c\"",
                                "client_software_name=\"apache-kafka-java\"");
            });
            assertThat(scrape()).doesNotContain("client_id=\"other\"", "kafka_client_producer_connection");

            unsubscribe();
            await("the producer's metrics disappear").until(() -> !scrape().contains("watched-p"));
        }
    }

    @Test
    void patternThatTheBrokerCannotMatchIsRejected() {
        assertThatThrownBy(() -> subscribe("*", "client_id=(?!admin).*", 1000)).hasMessageContaining("RE2");
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Client metrics in one push, compressed and decompressed",
            setting = "telemetry.max.bytes",
            error = "`TELEMETRY_TOO_LARGE`")
    void everyCodecIsAcceptedAndLimited(CompressionType codec) throws Exception {
        subscribe("*", "", 300_000);
        try (RawConnection client = new RawConnection(node)) {
            assertThat(push(client, request(client, codec, gauge("x".repeat(MAX_BYTES), 1))))
                    .isEqualTo(Errors.TELEMETRY_TOO_LARGE);
            assertThat(push(client, request(client, codec).setMetrics(ByteBuffer.wrap(new byte[] {10, 99, 1, 2}))))
                    .isEqualTo(Errors.INVALID_RECORD);
            assertThat(push(client, request(client, codec, gauge("of." + codec.name, 1))))
                    .isEqualTo(Errors.NONE);
        }
        assertThat(scrape()).contains("kafka_client_of_" + codec.name + "{");
    }

    @Test
    void invalidAndEarlyPushesGetKafkasErrors() throws Exception {
        subscribe("*", "", 300_000);
        try (RawConnection client = new RawConnection(node)) {
            PushTelemetryRequestData valid = request(client, CompressionType.NONE, gauge("g", 1));

            assertThat(push(client, valid.duplicate().setClientInstanceId(Uuid.ZERO_UUID)))
                    .isEqualTo(Errors.INVALID_REQUEST);
            assertThat(push(client, valid.duplicate().setCompressionType((byte) 9)))
                    .isEqualTo(Errors.UNSUPPORTED_COMPRESSION_TYPE);
            assertThat(push(client, valid)).isEqualTo(Errors.NONE);
            assertThat(push(client, valid)).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
            assertThat(push(client, valid.setTerminating(true))).isEqualTo(Errors.NONE);
            subscribe("g", "", 300_000);
            assertThat(push(client, valid)).isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);
        }
    }

    @Test
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Pushed series of one client",
            setting = "telemetry.max.series.per.client",
            error = "Further series are dropped")
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Name and labels of a pushed series",
            value = Series.MAX_LENGTH,
            unit = "characters",
            error = "The series is dropped")
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "One pushed metric with all its series",
            value = OtlpReader.MAX_METRIC_BYTES,
            unit = "bytes",
            error = "The metric is dropped")
    void seriesAreEscapedAndLimited() throws Exception {
        subscribe("kept", "", 300_000);
        try (RawConnection client = new RawConnection(node)) {
            PushTelemetryRequestData request = request(
                    client,
                    CompressionType.NONE,
                    gauge("kept} 1\nbraid_topics", 1, "a.b", "\"\\\n", "user", "root", "__name__", "x"),
                    gauge("kept.long", 1, "a", "x".repeat(Series.MAX_LENGTH)),
                    gauge("kept.large", 1).toBuilder()
                            .setDescription("x".repeat(OtlpReader.MAX_METRIC_BYTES))
                            .build(),
                    gauge("unrequested", 1),
                    gauge("kept.many", MAX_SERIES_PER_CLIENT));

            assertThat(push(client, request)).isEqualTo(Errors.NONE);

            String labels =
                    "{client_id=\"test\",client_instance_id=\"" + request.clientInstanceId() + "\",user=\"ANONYMOUS\"";
            assertThat(scrape().lines().filter(line -> line.startsWith("kafka_client_") && line.contains(labels)))
                    .hasSize(MAX_SERIES_PER_CLIENT - 1)
                    .filteredOn(line -> !line.startsWith("kafka_client_kept_many{"))
                    .containsExactly(
                            "kafka_client_kept__1_braid_topics" + labels + ",a_b=\"\\\"\\\\\\n\",n=\"0\"} 7.0");
            assertThat(scrape()).contains("braid_telemetry_dropped_series_total 4.0");
        }
    }

    @ParameterizedTest
    @CsvSource({"telemetry.max.clients,8", "telemetry.max.series,8", "telemetry.heap.percent,1"})
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Clients with pushed metrics",
            setting = "telemetry.max.clients",
            error = "`THROTTLING_QUOTA_EXCEEDED`")
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Pushed series of all clients",
            setting = "telemetry.max.series",
            error = "`THROTTLING_QUOTA_EXCEEDED`")
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Memory of pushed series",
            setting = "telemetry.heap.percent",
            error = "`THROTTLING_QUOTA_EXCEEDED`")
    void budgetLeavesAShareForOtherUsersAndIsFreedByExpiry(String key, String value) throws Exception {
        AtomicLong nowMs = new AtomicLong();
        PushedMetrics pushed = new PushedMetrics(
                new MemoryPlan(NodeKeys.TABLE.parse(Map.of(key, value)), 1_000_000, 0), true, nowMs::get);
        Map<Series, Double> values = Map.of(new Series("m", ""), 1.0);

        assertThat(IntStream.range(0, 20)
                        .mapToObj(id -> pushed.put(instance("greedy", id), values, 30_000, false))
                        .toList())
                .startsWith(Optional.empty())
                .endsWith(Optional.of(key + "=" + value));
        assertThat(pushed.put(instance("greedy", 0), values, 30_000, false)).isEmpty();
        assertThat(pushed.put(instance("other", 0), values, 30_000, true)).isEmpty();
        long clients = pushed.clientCount();

        nowMs.set(PushedMetrics.MIN_RETENTION_MS);
        pushed.expire();
        assertThat(pushed.clientCount()).isEqualTo(pushed.seriesCount()).isEqualTo(clients - 1);
        nowMs.set(3 * 30_000);
        pushed.expire();
        assertThat(pushed.clientCount()).isZero();
        assertThat(pushed.put(instance("greedy", 19), values, 30_000, false)).isEmpty();
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Pushes of client metrics that await decoding",
            value = PushTelemetryHandler.MAX_PENDING,
            error = "`THROTTLING_QUOTA_EXCEEDED`")
    void pushesDoNotQueueBehindABusyDecoder() throws Exception {
        ConfigValues config = NodeKeys.TABLE.parse(Map.of());
        List<Runnable> queued = new ArrayList<>();
        PushTelemetryHandler handler = new ClientTelemetry(
                        NodeRuntime.SYSTEM,
                        config,
                        () -> ClusterImage.EMPTY,
                        new PushedMetrics(new MemoryPlan(config, 1 << 20, 0), false, () -> 0),
                        queued::add)
                .pushHandler();
        Supplier<CompletableFuture<PushTelemetryResponseData>> push = () -> handler.respond(
                instance("u", 0).caller(),
                (short) 0,
                new PushTelemetryRequestData().setClientInstanceId(new Uuid(1, 1)));

        assertThat(Stream.generate(push).limit(PushTelemetryHandler.MAX_PENDING))
                .noneMatch(CompletableFuture::isDone);
        assertThat(push.get().get().errorCode()).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED.code());
        queued.get(0).run();
        assertThat(push.get()).isNotDone();
    }

    private static ClientInstance instance(String user, int id) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new ClientInstance(
                new Uuid(1, id),
                new Caller(new Principal("User", user), "L", address, "c"),
                new ClientSoftware("s", "1"));
    }

    private static void subscribe(String metrics, String match, int intervalMs) throws Exception {
        alter(OpType.SET, Map.of("metrics", metrics, "match", match, "interval.ms", Integer.toString(intervalMs)));
    }

    private static void alter(OpType type, Map<String, String> configs) throws Exception {
        List<AlterConfigOp> operations = configs.entrySet().stream()
                .map(config -> new AlterConfigOp(new ConfigEntry(config.getKey(), config.getValue()), type))
                .toList();
        admin.incrementalAlterConfigs(Map.of(SUBSCRIPTION, operations)).all().get();
    }

    private static List<Short> advertised() throws IOException {
        try (RawConnection client = new RawConnection(node)) {
            ApiVersionsResponseData response = client.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
            return response.apiKeys().stream().map(api -> api.apiKey()).toList();
        }
    }

    private static String scrape() throws Exception {
        return http.get("/metrics").text();
    }

    /** Creates a gauge whose points have the value 7 and differ in the attribute n. Attributes alternate keys and values. */
    private static Metric gauge(String name, int points, String... attributes) {
        Gauge.Builder gauge = Gauge.newBuilder();
        for (int n = 0; n < points; n++) {
            NumberDataPoint.Builder point = gauge.addDataPointsBuilder().setAsInt(7);
            point.addAttributes(KeyValue.newBuilder()
                    .setKey("n")
                    .setValue(AnyValue.newBuilder().setIntValue(n)));
            for (int i = 0; i < attributes.length; i += 2) {
                point.addAttributes(KeyValue.newBuilder()
                        .setKey(attributes[i])
                        .setValue(AnyValue.newBuilder().setStringValue(attributes[i + 1])));
            }
        }
        return Metric.newBuilder().setName(name).setGauge(gauge).build();
    }

    /** Obtains a new client instance id, and returns a push for it. */
    private static PushTelemetryRequestData request(RawConnection client, CompressionType codec, Metric... metrics)
            throws IOException {
        GetTelemetrySubscriptionsResponseData subscription =
                client.call(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, 0, new GetTelemetrySubscriptionsRequestData());
        MetricsData payload = MetricsData.newBuilder()
                .addResourceMetrics(ResourceMetrics.newBuilder()
                        .addScopeMetrics(ScopeMetrics.newBuilder().addAllMetrics(List.of(metrics))))
                .build();
        return new PushTelemetryRequestData()
                .setClientInstanceId(subscription.clientInstanceId())
                .setSubscriptionId(subscription.subscriptionId())
                .setCompressionType(codec.id)
                .setMetrics(ClientTelemetryUtils.compress(payload, codec));
    }

    private static Errors push(RawConnection client, PushTelemetryRequestData request) throws IOException {
        PushTelemetryResponseData response = client.call(ApiKeys.PUSH_TELEMETRY, 0, request.duplicate());
        return Errors.forCode(response.errorCode());
    }
}
