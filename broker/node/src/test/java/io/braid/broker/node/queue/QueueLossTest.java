package io.braid.broker.node.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes and fails the jobs of queues on a live node. Each group reads the topic or view of the same name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class QueueLossTest {
    private static final long HOUR_MS = 3_600_000;

    private TestNode node;
    private TestHttpClient http;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        node = TestNode.start(
                data,
                "shards.per.pool",
                "1",
                "log.retention.check.interval.ms",
                "200",
                "log.cleaner.backoff.ms",
                "100");
        http = new TestHttpClient(node.adminAddress());
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionIsAnnouncedAndCountedAndARedriveReportsOnlyExistingJobs(boolean view) throws Exception {
        String name = "old-" + view;
        String topic = source(name, view, "'retention.ms': " + 10 * HOUR_MS);
        configure(name, deadLetters("dlq." + name) + ", 'share.ordering': 'none'");
        String job = "{'value': 'v', 'timestamp': " + (System.currentTimeMillis() - 9 * HOUR_MS) + "}";
        write(topic, 20, job);
        reject(name, name, 7);
        awaitStatus(name, "Unfinished records reach retention.ms", "\"deadLetters\":7");

        ok("PATCH", "topics/" + topic, "{'settings': {'retention.ms': 1}}");

        awaitStatus(name, "removed 13 of");
        assertThat(ok("POST", "queues/" + name + "/redrive", "{}")
                        .get("records")
                        .asInt())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "false, 65"})
    void defaultRetentionDeletesOnlyFinishedJobsUntilTheGroupIsDeleted(boolean view, int partitions) throws Exception {
        String name = "held-" + view + partitions;
        String topic = source(name, view, "'retention.ms': -1");
        try (Admin admin = node.admin()) {
            if (partitions > 1) {
                admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions)))
                        .all()
                        .get();
            }
            String job =
                    "{'partition': 0, 'value': 'v', 'timestamp': " + (System.currentTimeMillis() - 200 * HOUR_MS) + "}";
            write(topic, 10, job);
            write(topic, 10, job);
            reject(name, name, 3);

            ok("PATCH", "topics/" + topic, "{'settings': {'retention.ms': null}}");

            awaitLogStart(admin, topic, 3);
            awaitStatus(name, "\"backlog\":17", "braid queues delete");
            reject(name, name, 9);
            awaitLogStart(admin, topic, 12);
            ok("DELETE", "queues/" + name, "");
            awaitLogStart(admin, topic, 20);
        }
    }

    @Test
    void defaultRetentionKeepsTheJobsOfAnAddedPartitionThatNoWorkerHasFetched() throws Exception {
        source("extended", false, "'retention.ms': -1");
        String job =
                "{'partition': %d, 'value': 'v', 'timestamp': " + (System.currentTimeMillis() - 200 * HOUR_MS) + "}";
        write("extended", 1, job.formatted(0));
        reject("extended", "extended", 1);
        try (Admin admin = node.admin()) {
            admin.createPartitions(Map.of("extended", NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            write("extended", 2, job.formatted(1));

            ok("PATCH", "topics/extended", "{'settings': {'retention.ms': null}}");

            awaitLogStart(admin, "extended", 1);
        }
        assertThat(receive("extended", "extended", 2)).hasSize(2);
    }

    @Test
    void defaultRetentionKeepsAFailedJobUntilADeadLetterHasItsContent() throws Exception {
        String name = source("failed", false, "'retention.ms': -1");
        configure(name, deadLetters("dlq.failed") + ", 'share.ordering': 'none'");
        write(name, 3, "{'value': 'v', 'timestamp': " + (System.currentTimeMillis() - 200 * HOUR_MS) + "}");
        ok(
                "POST",
                "queues/failed/acknowledge",
                "{'receipts': " + receive(name, name, 1).findValues("receipt") + "}");
        reject(name, name, 2);
        awaitStatus(name, "\"deadLetters\":2");
        configure(name, "'errors.deadletterqueue.copy.record.enable': true");
        ok("PATCH", "topics/failed", "{'settings': {'retention.ms': null}}");

        try (Admin admin = node.admin()) {
            awaitStatus(name, "their dead letters have no content");
            awaitLogStart(admin, name, 1);
            assertThat(ok("POST", "queues/failed/redrive", "{}").get("records").asInt())
                    .isEqualTo(2);

            reject(name, name, 2);
            awaitLogStart(admin, name, 3);
        }
    }

    private static void awaitLogStart(Admin admin, String topic, long offset) {
        TopicPartition partition = new TopicPartition(topic, 0);
        Waits.await("the log start of " + topic)
                .untilAsserted(() -> assertThat(admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                                .partitionResult(partition)
                                .get()
                                .offset())
                        .isEqualTo(offset));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobsThatTheQueueNeverReadAreCounted(boolean view) throws Exception {
        String name = "unread-" + view;
        String topic = source(name, view, "'retention.ms': " + 10 * HOUR_MS);
        configure(name, "'share.ordering': 'none'");
        try (Admin admin = node.admin()) {
            admin.alterShareGroupOffsets(name, Map.of(new TopicPartition(name, 0), 0L))
                    .all()
                    .get();
        }
        write(topic, 20, "{'value': 'v', 'timestamp': " + (System.currentTimeMillis() - 9 * HOUR_MS) + "}");
        awaitStatus(name, "Unfinished records reach retention.ms");

        ok("PATCH", "topics/" + topic, "{'settings': {'retention.ms': 1}}");

        awaitStatus(name, "removed 20 of");
    }

    @Test
    void unreadJobsThatAnOperatorDeletesUnderAViewAreReported() throws Exception {
        String topic = source("trimmed", true, "");
        configure("trimmed", "'share.ordering': 'none'");
        try (Admin admin = node.admin()) {
            admin.alterShareGroupOffsets("trimmed", Map.of(new TopicPartition("trimmed", 0), 0L))
                    .all()
                    .get();
            write(topic, 5, "{'value': 'v'}");

            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(3)))
                    .all()
                    .get();
        }

        awaitStatus("trimmed", "removed ");
    }

    @Test
    void expiryBehindTheOldestJobOfAViewIsReported() throws Exception {
        String kept = source("mixed", true, "'retention.ms': " + 168 * HOUR_MS);
        String small = source("mixed.small", false, "'retention.ms': -1, 'retention.bytes': 1, 'segment.ms': 100");
        configure("mixed", "'share.ordering': 'none'");
        try (Admin admin = node.admin()) {
            admin.alterShareGroupOffsets("mixed", Map.of(new TopicPartition("mixed", 0), 0L))
                    .all()
                    .get();
        }
        write(kept, 1, "{'value': 'v', 'timestamp': " + (System.currentTimeMillis() - 160 * HOUR_MS) + "}");
        awaitStatus("mixed", "Unfinished records reach retention.ms");

        for (int batch = 0; batch < 3; batch++) {
            write(
                    small,
                    1,
                    "{'value': 'v', 'timestamp': " + (System.currentTimeMillis() - (3 - batch) * HOUR_MS) + "}");
        }

        awaitStatus("mixed", "removed at least");
    }

    @Test
    void jobsOfAnAddedPartitionAreAnnouncedAndCountedBeforeAnyFetch() throws Exception {
        String name = source("grown", false, "'retention.ms': " + 10 * HOUR_MS);
        configure(name, "'share.ordering': 'none'");
        write(name, 1, "{'value': 'v'}");
        reject(name, name, 1);
        try (Admin admin = node.admin()) {
            admin.createPartitions(Map.of(name, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            write(
                    name,
                    20,
                    "{'partition': 1, 'value': 'v', 'timestamp': " + (System.currentTimeMillis() - 9 * HOUR_MS) + "}");
            awaitStatus(name, "Unfinished records reach retention.ms");

            admin.deleteRecords(Map.of(new TopicPartition(name, 1), RecordsToDelete.beforeOffset(19)))
                    .all()
                    .get();
        }

        awaitStatus(name, "removed 19 of");
        reject(name, name, 1);
        awaitStatus(name, "removed 19 of");
    }

    @Test
    void aBacklogNearTheSizeLimitIsReported() throws Exception {
        source("large", false, "'retention.bytes': 10000");
        configure("large", "'share.ordering': 'none'");
        write("large", 9, "{'value': '" + "v".repeat(1000) + "'}");
        receive("large", "large", 1);

        awaitStatus("large", "80% of retention.bytes");
    }

    @Test
    void aCompactedDelayedJobReleasesItsKey() throws Exception {
        String name = "compacted";
        String topic =
                source(name, false, "'cleanup.policy': 'compact', 'segment.ms': 100, 'min.cleanable.dirty.ratio': 0");
        configure(name, "'share.ordering': 'key', 'share.delay.enable': true");
        write(topic, 1, "{'key': 'k', 'value': 'later', 'headers': {'braid.deliver.after': '30d'}}");
        write(topic, 1, "{'key': 'other', 'value': 'first'}");
        reject(name, name, 1);

        write(topic, 1, "{'key': 'k', 'value': 'now'}");

        assertThat(receive(name, name, 1).at("/0/value").asText()).isEqualTo("now");
    }

    @Test
    void anErasedDelayedJobReleasesItsKey() throws Exception {
        String name = source("erased", false, "");
        configure(name, "'share.ordering': 'key'");
        write(name, 2, "{'key': 'ann', 'value': 'old', 'headers': {'braid.deliver.after': '6d'}}");
        write(name, 1, "{'key': 'bob', 'value': 'first'}");
        reject(name, name, 1);

        ok("POST", "erasures", "{'topic': 'erased', 'keys': ['ann']}");
        write(name, 1, "{'key': 'ann', 'value': 'new'}");

        assertThat(receive(name, name, 1).at("/0/value").asText()).isEqualTo("new");
    }

    @Test
    void aDeletedDelayedJobReleasesItsPartitionInAView() throws Exception {
        String topic = source("deleted", true, "");
        configure("deleted", "'share.delay.enable': true");
        write(topic, 1, "{'value': 'first'}");
        write(topic, 3, "{'value': 'later', 'headers': {'braid.deliver.after': '1d'}}");
        write(topic, 1, "{'value': 'now'}");
        reject("deleted", "deleted", 1);

        try (Admin admin = node.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(4)))
                    .all()
                    .get();
        }

        assertThat(receive("deleted", "deleted", 1).at("/0/value").asText()).isEqualTo("now");
        awaitStatus("deleted", "removed 3 of");
    }

    @Test
    void aDeadLetterDoesNotCirculateWithinAView() throws Exception {
        String topic = source("dlq.all", true, "");
        configure("a", deadLetters("dlq.all.a"));
        configure("b", deadLetters("dlq.all.b"));
        write(topic, 1, "{'value': 'bad'}");

        reject("a", "dlq.all", 1);
        reject("b", "dlq.all", 1);
        reject("b", "dlq.all", 1);

        awaitStatus("b", "would circulate", "\"deadLetters\":2");
        assertThat(ok("GET", "topics/dlq.all.b/records?from=earliest", "").get("records"))
                .hasSize(1);
    }

    @Test
    void aDeadLetterPassesAlongAChainButEntersNoTopicTwice() throws Exception {
        source("chain", false, "");
        configure("first", deadLetters("dlq.first") + ", 'errors.deadletterqueue.copy.record.enable': true");
        configure("second", deadLetters("dlq.second"));
        write("chain", 2, "{'value': 'bad'}");

        reject("first", "chain", 2);
        reject("second", "dlq.first", 2);
        reject("first", "dlq.second", 2);

        awaitStatus("first", "would circulate");
        assertThat(ok("GET", "topics/dlq.first/records?from=earliest", "").get("records"))
                .hasSize(2);
    }

    /** Creates a topic, or a view with one topic, and returns the topic. */
    private String source(String name, boolean view, String settings) throws Exception {
        String topic = view ? name + ".jobs" : name;
        ok("POST", "topics", "{'name': '%s', 'partitions': 1, 'settings': {%s}}".formatted(topic, settings));
        if (view) {
            ok("POST", "topics", "{'name': '%s', 'viewOf': '%s.'}".formatted(name, name));
        }
        return topic;
    }

    /** Creates a dead-letter topic, and returns the group setting that selects it. */
    private String deadLetters(String topic) throws Exception {
        source(topic, false, "'errors.deadletterqueue.group.enable': true");
        return "'errors.deadletterqueue.topic.name': '" + topic + "'";
    }

    private void configure(String group, String settings) throws Exception {
        ok(
                "PATCH",
                "queues/" + group + "/settings",
                "{'settings': {'share.auto.offset.reset': 'earliest', " + settings + "}}");
    }

    private void write(String topic, int count, String record) throws Exception {
        ok("POST", "topics/" + topic + "/records", "{'records': " + Collections.nCopies(count, record) + "}");
    }

    private JsonNode receive(String group, String topic, int count) {
        String request = String.format(Locale.ROOT, "{'topic': '%s', 'waitMs': 1000, 'maxRecords': %d}", topic, count);
        return Waits.await("records of " + topic)
                .until(
                        () -> ok("POST", "queues/" + group + "/receive", request)
                                .get("records"),
                        records -> !records.isEmpty());
    }

    private void reject(String group, String topic, int count) throws Exception {
        for (int left = count; left > 0; ) {
            JsonNode records = receive(group, topic, left);
            ok("POST", "queues/" + group + "/reject", "{'receipts': " + records.findValues("receipt") + "}");
            left -= records.size();
        }
    }

    private void awaitStatus(String group, String... parts) {
        Waits.await("the status of " + group)
                .untilAsserted(() ->
                        assertThat(ok("GET", "queues/" + group, "").toString()).contains(parts));
    }

    private JsonNode ok(String method, String path, String body) throws Exception {
        var reply = http.send(method, "/v1/" + path, body);
        assertThat(reply.status()).as(reply.text()).isBetween(200, 204);
        return reply.json();
    }
}
