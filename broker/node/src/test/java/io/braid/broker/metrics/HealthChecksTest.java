package io.braid.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.operator.Alert;
import io.braid.broker.operator.DescribeHealthResponse;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.HealthIssues;
import io.braid.broker.operator.SimilarIssues;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.MetadataVersion;
import io.braid.controller.MirrorChange;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.acl.DelegationToken;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.DeadLetterOwner;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Causes the condition of each alert rule in a healthy cluster of three brokers, and checks that it is reported. */
class HealthChecksTest {
    private static final long GB = 1_000_000_000L;

    @SuppressWarnings("deprecation") // the node's registry, whose histograms are cumulative
    private final MeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private final Meters meters = new Meters(registry);
    private final LocalController controller = new LocalController();
    private final Map<Integer, DescribeHealthResponse> reports = new HashMap<>();
    private final List<Integer> silentControllers = new ArrayList<>();
    private int leader = 1;
    private long minute;
    private final HealthChecks checks = new HealthChecks(registry, 1, () -> false, () -> minute * 60_000);

    @BeforeEach
    void start() {
        controller.apply(new Command.CreateCluster("c", MetadataVersion.LATEST));
        for (int id = 1; id <= 3; id++) {
            controller.addBroker(id, "L", "h", id);
        }
        controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(new Uuid(1, 1), "t", 1, 3, Map.of())), new PoolPolicy(1, 1), false));
    }

    static List<String> rules() throws IOException {
        return Pattern.compile("(?m)^\\s*- alert: (\\w+)$")
                .matcher(Files.readString(Path.of("../../deploy/prometheus/alerts.yml")))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void conditionsMatchTheAlertRules() throws IOException {
        assertThat(Alert.values()).extracting(Alert::rule).containsExactlyInAnyOrderElementsOf(rules());
    }

    @ParameterizedTest
    @MethodSource("rules")
    void conditionOfEveryAlertRuleIsReported(String rule) {
        assertThat(alerts()).isEmpty();

        cause(rule);

        assertThat(alerts()).contains(rule);
    }

    private void cause(String rule) {
        switch (rule) {
            case "BraidNodeDown" -> silentControllers.add(2);
            case "BraidShardsOffline" -> List.of(1, 2, 3).forEach(this::fence);
            case "BraidShardsUnderReplicated", "BraidBrokerFenced" -> fence(3);
            case "BraidNoControllerLeader" -> leader = -1;
            case "BraidMetadataBehind" -> reports.put(2, new DescribeHealthResponse(101, List.of()));
            case "BraidGroupLagGrows" -> {
                meters.gauge(Metric.GROUP_LAG, () -> 20_000 + minute, "g", "t");
                pass(17);
            }
            case "BraidTransactionOpenTooLong" -> new TransactionMetrics(meters).oldest(12 * 60_000);
            case "BraidPrefixNearlyFull" -> use(Metric.QUOTA_USE, 91, Metric.QUOTA_LIMIT, "topic-prefix=a.", "topics");
            case "BraidQueueBacklogGrows" -> {
                meters.gauge(Metric.QUEUE_BACKLOG, () -> 20_000 + 100L * minute, "workers");
                meters.gauge(Metric.QUEUE_DELAYED, () -> 0, "workers");
                pass(17);
            }
            case "BraidDeadLettersBlocked" -> {
                meters.gauge(Metric.QUEUE_PENDING_DEAD_LETTERS, () -> 3, "workers");
                meters.gauge(Metric.QUEUE_PROBLEMS, () -> 1, "workers");
            }
            case "BraidQueueProblem" -> meters.gauge(Metric.QUEUE_PROBLEMS, () -> 1, "workers");
            case "BraidObjectStoreFails" -> meters.counter(Metric.ARCHIVE_REQUEST_ERRORS, () -> 1, "put");
            case "BraidCertificateExpires" ->
                meters.gauge(Metric.CERTIFICATE_REMAINING, () -> 20 * 86_400, "SSL", "ssl.keystore.location");
            case "BraidSecurityGap" -> causeSecurityGaps();
            case "BraidObjectStoreFenced" -> meters.gauge(Metric.ARCHIVE_FENCED, () -> 1);
            case "BraidArchiveDamaged" -> meters.gauge(Metric.ARCHIVE_DAMAGED_OBJECTS, () -> 1);
            case "BraidUploadLags" ->
                use(Metric.ARCHIVE_UPLOAD_LAG_SECONDS, 1001, Metric.ARCHIVE_UPLOAD_INTERVAL_SECONDS);
            case "BraidErasureMissedDeadline" -> meters.gauge(Metric.ERASURES_OVERDUE, () -> 1);
            case "BraidErasureTooSlow" -> meters.gauge(Metric.ERASURES_TOO_SLOW, () -> 1);
            case "BraidErasureOverdue" -> meters.gauge(Metric.ARCHIVE_REWRITE_OVERDUE_SECONDS, () -> 3601);
            case "BraidBackupOverdue" -> use(Metric.BACKUP_AGE_SECONDS, 801, Metric.BACKUP_INTERVAL_SECONDS);
            case "BraidBackupFails" -> meters.gauge(Metric.BACKUP_FAILING, () -> 1);
            case "BraidRecordsOnlyInBackup" -> meters.gauge(Metric.BACKUP_LOSS_HOLDS, () -> 1);
            case "BraidRetentionPaused" -> meters.gauge(Metric.RETENTION_PAUSED, () -> 1);
            case "BraidMirrorLags" -> meters.gauge(Metric.MIRROR_LAG_SECONDS, () -> 301, "east");
            case "BraidMirrorIncomplete" -> meters.gauge(Metric.MIRROR_INCOMPLETE, () -> 1, "east");
            case "BraidMirrorStopped" -> meters.gauge(Metric.MIRROR_STOPPED, () -> 1, "east");
            case "BraidInternalErrors" ->
                new RequestMetrics(meters).onError(ApiKeys.FETCH, Errors.UNKNOWN_SERVER_ERROR);
            case "BraidConnectionsRefused" -> new RequestMetrics(meters).connectionRejected("L");
            case "BraidFetchSessionsRejected" ->
                meters.counter(Metric.FETCH_SESSIONS_REJECTED, () -> 1, "fetch.session.heap.percent");
            case "BraidRecordsSkipped" -> meters.counter(Metric.FETCH_INCOMPLETE, () -> 1, "retention");
            case "BraidLogDirectoryReadOnly" -> new LogMetrics(meters).onWritable(Path.of("d"), false, 0);
            case "BraidDiskSlow" -> meters.gauge(Metric.DISK_SLOW, () -> 1, "d");
            case "BraidDiskLow" -> use(Metric.DISK_FREE, 9, Metric.DISK_SIZE, "d");
            case "BraidDiskFillsUp" -> {
                meters.gauge(Metric.DISK_FREE, () -> 390 - 2 * minute, "d");
                meters.gauge(Metric.DISK_SIZE, () -> 1000, "d");
                pass(17);
            }
            case "BraidCorruptionFound" -> new LogMetrics(meters).onCorruption(0, 0, 1, Path.of("f"), 0, "crc");
            case "BraidUnsyncedTailLost" -> new LogMetrics(meters).onUnsyncedTailLost(0, 1, 10, "power");
            case "BraidFsyncSlow" -> new LogMetrics(meters).onFlushed(0, 1, 2 * GB);
            case "BraidDeadBytes" -> {
                meters.gauge(Metric.DEAD_BYTES, () -> 6 * GB);
                meters.gauge(Metric.LOG_BYTES, () -> 11 * GB);
                pass(6 * 60);
            }
            case "BraidCollectsGarbage" -> registry.timer("jvm.gc.pause").record(Duration.ofSeconds(61));
            case "BraidStateFlushBehind" -> use(Metric.STATE_UNFLUSHED, 61, Metric.STATE_BUDGET);
            case "BraidOpenTransactionsNearLimit" -> use(Metric.OPEN_TRANSACTIONS, 81, Metric.OPEN_TRANSACTIONS_LIMIT);
            case "BraidShardsRecovering" -> meters.gauge(Metric.SHARDS_RECOVERING, () -> 1);
            case "BraidKeyIndexFails" -> meters.gauge(Metric.KEY_INDEX_FAILING, () -> 1);
            case "BraidElectedWithoutLog" -> meters.bind(Metric.MISSING_LOG_ELECTIONS, () -> 1);
            case "BraidShardDefect" -> meters.counter(Metric.SHARD_DEFECTS, () -> 1);
            case "BraidStateRebuilt" -> meters.counter(Metric.STATE_REBUILDS, () -> 1);
            case "BraidCoordinatorMemoryLow" -> use(Metric.COORDINATOR_STATE, 71, Metric.COORDINATOR_BUDGET);
            case "BraidGroupOversized" -> meters.gauge(Metric.GROUPS_OVERSIZED, () -> 1);
            case "BraidCoordinatorNotLoaded" -> meters.gauge(Metric.COORDINATOR_UNLOADED, () -> 1);
            case "BraidOffsetsDiskLow" -> use(Metric.OFFSETS_DISK, 81, Metric.OFFSETS_DISK_LIMIT);
            case "BraidLogDamaged" ->
                reports.put(
                        2,
                        new DescribeHealthResponse(0, List.of(ReplicaIssues.damaged(2, 0, "f", controller.image()))));
            case "BraidLeaderLacksRecords" ->
                reports.put(2, new DescribeHealthResponse(0, List.of(ReplicaIssues.refusing(2, 0))));
            case "BraidFilesRunOut" -> {
                Gauge.builder("process.files.open", () -> 81).register(registry);
                Gauge.builder("process.files.max", () -> 100).register(registry);
            }
            default -> throw new AssertionError("add a check for " + rule + " to HealthChecks, and a case here");
        }
    }

    @Test
    void valuesAtTheirThresholdsAreHealthy() {
        LogMetrics log = new LogMetrics(meters);
        log.onFlushed(0, 1, 2 * GB);
        for (int i = 0; i < 100; i++) {
            log.onFlushed(0, 1, 1000);
        }
        new RequestMetrics(meters).onError(ApiKeys.FETCH, Errors.NOT_LEADER_OR_FOLLOWER);
        new TransactionMetrics(meters).oldest(300_000);
        meters.gauge(Metric.GROUP_LAG, () -> 1_000_000, "steady", "t");
        use(Metric.QUOTA_USE, 100, Metric.QUOTA_LIMIT, "user=a", "producer_byte_rate");
        use(Metric.DISK_FREE, 10, Metric.DISK_SIZE, "d");
        use(Metric.STATE_UNFLUSHED, 60, Metric.STATE_BUDGET);
        use(Metric.ARCHIVE_UPLOAD_LAG_SECONDS, 1000, Metric.ARCHIVE_UPLOAD_INTERVAL_SECONDS);
        use(Metric.BACKUP_AGE_SECONDS, 800, Metric.BACKUP_INTERVAL_SECONDS);
        assertThat(alerts()).isEmpty();

        pass(30);

        assertThat(alerts()).isEmpty();
    }

    @Test
    void eventIsReportedUntilItLeavesTheWindow() {
        cause("BraidCorruptionFound");
        pass(59);
        assertThat(alerts()).containsExactly("BraidCorruptionFound");

        pass(2);

        assertThat(alerts()).isEmpty();
    }

    @Test
    void trendIsReportedOnlyIfItLastsAndForALimitedNumberOfGroups() {
        for (int group = 0; group < 50; group++) {
            meters.gauge(Metric.GROUP_LAG, () -> 20_000 + minute, "g" + group, "t");
        }
        pass(10);
        assertThat(alerts()).isEmpty();

        pass(10);

        assertThat(alerts()).hasSize(SimilarIssues.MAX_LISTED);
        assertThat(checks.issues().get(9).message()).endsWith("(only 10 of 50 similar issues are listed)");
    }

    @Test
    void clusterWideIssueIsReportedOnceAndErrorsComeFirst() {
        cause("BraidPrefixNearlyFull");
        reports.put(2, new DescribeHealthResponse(0, checks.issues()));
        reports.put(3, new DescribeHealthResponse(Errors.REQUEST_TIMED_OUT, "timeout"));

        assertThat(alerts()).containsExactly("BraidNodeDown", "BraidPrefixNearlyFull");
    }

    private void causeSecurityGaps() {
        NodeConfig config = assertDoesNotThrow(() -> NodeConfig.parse(Map.of(
                "node.id",
                "2",
                "inter.broker.listener",
                "a:9095",
                "delegation.token.secret.key",
                "0123456789abcdef0123456789abcdef",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer")));
        var topic = ConfigChange.Operation.set("errors.deadletterqueue.topic.name", "dlq.a");
        var owner = ConfigChange.Operation.set(DeadLetterOwner.KEY, "7f000001:User:a");
        controller.apply(new Command.AlterConfigs(
                List.of(
                        new ConfigChange(ConfigResourceType.GROUP, "old", false, List.of(topic)),
                        new ConfigChange(ConfigResourceType.GROUP, "new", false, List.of(topic, owner))),
                false));
        MirrorSource source = new MirrorSource("a:1", SecretSettings.of(Map.of("ssl.keystore.key", "k")), "other");
        controller.apply(new Command.Mirror(new Uuid(2, 2), new MirrorChange.CreateLink("east", source, List.of(), 0)));
        controller.apply(
                new Command.CreateDelegationToken(new DelegationToken("t", "ann", "ann", List.of(), 0, 9, 9), 1));
        SecurityGaps gaps = new SecurityGaps(config, controller::image, () -> 0);
        gaps.forEachKind((kind, count) -> meters.bind(Metric.SECURITY_GAPS, count, kind));

        assertThat(gaps.issues())
                .extracting(HealthIssue::subject)
                .containsExactly("broker 2", "group old", "link east", "user ann");
        assertThat(new MeterValues(registry).sum(Metric.SECURITY_GAPS)).isEqualTo(4);
        reports.put(2, new DescribeHealthResponse(0, gaps.issues()));
    }

    private List<String> alerts() {
        reports.put(1, new DescribeHealthResponse(0, checks.issues()));
        return HealthIssues.of(controller.image(), leader, silentControllers, reports).stream()
                .map(HealthIssue::alert)
                .toList();
    }

    private void use(Metric used, long percent, Metric limit, String... tags) {
        meters.gauge(used, () -> percent, tags);
        meters.gauge(limit, () -> 100, tags);
    }

    private void pass(int minutes) {
        for (int i = 0; i < minutes; i++) {
            checks.sample();
            minute++;
        }
    }

    private void fence(int broker) {
        controller.apply(new Command.FenceBroker(
                broker, controller.image().broker(broker).orElseThrow().epoch()));
    }
}
