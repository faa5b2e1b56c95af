package io.braid.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.ExitCode;
import io.braid.cli.mirror.verify.Difference;
import io.braid.cli.mirror.verify.Totals;
import io.braid.cli.mirror.verify.Verification;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class MirrorCommandsTest {

    private static TestNode source;
    private static TestNode target;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        source = TestNode.start(data.resolve("source"));
        target = TestNode.start(data.resolve("target"));
    }

    @AfterAll
    static void stop() {
        target.close();
        source.close();
    }

    private static CommandLineRun run(TestNode node, String line) {
        return CommandLineRun.of((line + " --bootstrap " + node.bootstrap()).split(" ", -1));
    }

    private static String mirror(String line) {
        CommandLineRun run = run(target, "mirror " + line);
        assertThat(run.code()).as(run.toString()).isEqualTo(ExitCode.DONE);
        return run.out();
    }

    private static void write(TestNode node, String topic, String... values) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = node.producer("enable.idempotence", "false")) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, 0, 1_000L, null, value.getBytes(UTF_8)))
                        .get();
            }
        }
    }

    private static String get(String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + target.adminAddress() + "/v1/" + path))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void linkIsManagedAndItsPausedCopyFailsVerification(@TempDir Path directory) throws Exception {
        Path file =
                Files.writeString(directory.resolve("source.properties"), "\uFEFFlinger.ms=5\r\nclient.id=hidden\r\n");
        String from = " --from " + source.bootstrap() + " --prefix shop.";
        run(source, "topics create shop.orders --partitions 2 --config retention.ms=-1");

        assertThat(mirror("plan" + from)).contains("shop.orders");
        assertThat(run(target, "mirror create shop --rate 1MiB --command-config " + file + from)
                        .err())
                .isEqualTo("braid: linger.ms in --command-config has no effect on a link\n");
        await().atMost(Duration.ofMinutes(1)).until(() -> mirror("list").contains(" topics=1 "));
        assertThat(mirror("verify shop")).endsWith("partitions=2 equal-records=0 compacted-records=0 differences=0\n");
        assertThat(run(target, "mirror verify shop --topic none").err()).contains("nothing was compared");
        assertThat(run(target, "mirror verify shop --from " + target.bootstrap())
                        .err())
                .contains("but link shop copies cluster");
        assertThat(get("mirrors")).contains("\"name\":\"shop\"", "\"bytesPerSecondLimit\":1048576");
        assertThat(get("mirrors/shop")).contains("\"partitionStates\":[").doesNotContain("hidden");
        assertThat(get("mirrors/none")).contains("RESOURCE_NOT_FOUND");

        mirror("alter shop --rate unlimited");
        mirror("pause shop");
        assertThat(run(target, "mirror status shop").code()).isEqualTo(ExitCode.FAILED);
        assertThat(run(target, "mirror status shop --json").out())
                .contains("\"state\":\"paused\"", "\"bytes-per-second-limit\":null")
                .doesNotContain("hidden");
        assertThat(run(target, "mirror status shop").out())
                .startsWith("link=shop state=paused from=" + source.bootstrap());
        assertThat(run(target, "mirror delete shop --dry-run").err()).contains("still has read-only topics");

        run(target, "topics delete shop.orders");
        CommandLineRun verified = run(target, "mirror verify shop");
        assertThat(verified.code()).isEqualTo(ExitCode.FAILED);
        assertThat(verified.out()).startsWith("topic=shop.orders partition=- offset=- difference=missing");
        assertThat(mirror("delete shop")).isEqualTo("deleted link shop\n");
        assertThat(mirror("list")).isEmpty();
    }

    @Test
    void verificationReadsBothClusters() throws Exception {
        List<String> topics = List.of("same", "changed", "behind");
        for (String topic : topics) {
            run(source, "topics create " + topic + " --config retention.ms=-1");
            run(target, "topics create " + topic + " --config retention.ms=-1");
            write(source, topic, "a", "b");
        }
        write(target, "same", "a", "b");
        write(target, "changed", "a", "x");
        write(target, "behind", "a");
        List<String> found = new ArrayList<>();
        Verification.Listener listener = new Verification.Listener() {
            @Override
            public void onDifference(Difference difference) {
                found.add(difference.topic() + " " + difference.kind() + " " + difference.offset());
            }

            @Override
            public void onProgress(Totals totals) {}
        };

        try (Verification verification = new Verification(
                ClientOptions.ofOtherCluster(source.bootstrap(), null),
                ClientOptions.ofOtherCluster(target.bootstrap(), null),
                Duration.ZERO,
                listener)) {
            topics.forEach(topic -> verification.add(topic, false));
            verification.add("absent", false);
            assertThat(verification.finish().records()).isEqualTo(4);
        }
        assertThat(found).containsExactly("absent MISSING -1", "changed DIFFERENT 1", "behind BEHIND 1");
    }
}
