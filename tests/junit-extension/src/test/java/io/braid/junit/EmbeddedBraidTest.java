package io.braid.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ForkJoinWorkerThread;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class EmbeddedBraidTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void closeLeavesNoThreadsOrFiles() throws Exception {
        try (EmbeddedBraid first = EmbeddedBraid.start(Map.of())) {
            Clients.write(first.bootstrapServers()); // starts the libraries' JVM-wide threads
        }
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Path data;
        ThreadGroup group;
        try (EmbeddedBraid braid = EmbeddedBraid.start(Map.of());
                Admin admin = Admin.create(Map.of("bootstrap.servers", braid.bootstrapServers()))) {
            Clients.write(braid.bootstrapServers());
            data = Path.of(admin.describeLogDirs(List.of(1))
                    .descriptions()
                    .get(1)
                    .get()
                    .keySet()
                    .iterator()
                    .next());
            assertThat(data).isDirectory();
            group = ShardThreads.startedAfter(before).getThreadGroup();
            assertThat(threadsOf(group)).contains("braid-image");
        }

        assertThat(data).doesNotExist();
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(threadsOf(group)).isEmpty());
    }

    /** Omits the workers of the JDK's common pool, which join the group of any thread that needs one. */
    private static List<String> threadsOf(ThreadGroup node) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> node.equals(thread.getThreadGroup()) && !(thread instanceof ForkJoinWorkerThread))
                .map(Thread::getName)
                .toList();
    }

    @Test
    void securedNodeGetsItsTopicsAndAcceptsLargeBatches(@TempDir Path directory) throws Exception {
        Path users = Files.writeString(directory.resolve("users"), "alice=SCRAM-SHA-256=[password=secret]\n");
        Map<String, String> settings = Map.of(
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256",
                "sasl.initial.users.file",
                users.toString(),
                "log.dir",
                directory.resolve("data").toString());
        Map<String, Object> client = Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required"
                        + " username=\"alice\" password=\"secret\";",
                "max.request.size",
                8 << 20);
        try (EmbeddedBraid braid = EmbeddedBraid.start(settings);
                var producer = Clients.producer(braid.bootstrapServers(), client)) {
            braid.createTopic("scans", 5, Map.of("max.message.bytes", "8388608"));
            braid.createTopic("scans", 1, Map.of());

            assertThat(producer.partitionsFor("scans")).hasSize(5);
            assertThat(producer.send(new ProducerRecord<>("scans", "x".repeat(6 << 20)))
                            .get()
                            .offset())
                    .isZero();
            assertThatThrownBy(() -> braid.createTopic("typo", 1, Map.of("retention.mss", "1")))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("typo", "retention.mss");
        }
        assertThat(directory.resolve("data")).isNotEmptyDirectory();
    }

    @Test
    void dataDoesNotDependOnTheApplicationsLocale(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of("log.dir", directory.toString());
        Locale original = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("tr-TR-u-nu-arab")); // Turkish case rules and Arabic digits
        try (EmbeddedBraid braid = EmbeddedBraid.start(settings)) {
            assertThat(Clients.write(braid.bootstrapServers())).isZero();
        } finally {
            Locale.setDefault(original);
        }

        try (EmbeddedBraid braid = EmbeddedBraid.start(settings)) {
            assertThat(Clients.write(braid.bootstrapServers())).isOne();
        }
    }

    @Test
    void invalidSettingsAreAllReported() {
        assertThatThrownBy(() -> EmbeddedBraid.start(Map.of("num.partitions", "three", "node.id", "one")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("num.partitions=three", "node.id=one");
    }

    @Test
    void jdkPackagesAreOpenOnlyToTheNode() {
        Module base = Object.class.getModule();

        assertThat(base.isOpen("jdk.internal.ref", NodeClassLoader.get().getUnnamedModule()))
                .isTrue();
        assertThat(base.isOpen("jdk.internal.ref", getClass().getModule())).isFalse();
    }
}
