package io.braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.Profiles;
import io.braid.cli.console.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the everyday administration commands against one node, whose second listener is a gateway. */
@Timeout(180)
class AdminCommandsTest {

    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = TestNode.start(
                data,
                "listeners",
                "PLAINTEXT://127.0.0.1:0,GATEWAY://127.0.0.1:0",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,GATEWAY:PLAINTEXT",
                "listener.name.gateway.gateway",
                "true",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true",
                "group.initial.rebalance.delay.ms",
                "0");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static CommandLineRun run(String command) {
        String line = command.contains("--bootstrap") ? command : command + " --bootstrap-server " + node.bootstrap();
        return CommandLineRun.withInput("secret\n", line.split(" "));
    }

    private static String done(String command) {
        CommandLineRun run = run(command);
        assertThat(run.code()).as("%s: %s", command, run.err()).isZero();
        return run.out();
    }

    private static String failed(String command) {
        CommandLineRun run = run(command);
        assertThat(run.code()).as(command).isNotZero();
        return run.err();
    }

    /** Creates a topic with two partitions. Partition 0 has five records, whose ages are 5 to 1 days. */
    private static void createWithRecords(String topic) throws Exception {
        done("topics create " + topic + " --partitions 2 --config retention.ms=4w");
        try (var producer = node.producer()) {
            for (int days = 5; days > 0; days--) {
                long time = System.currentTimeMillis() - Duration.ofDays(days).toMillis();
                producer.send(new ProducerRecord<>(topic, 0, time, null, new byte[100]))
                        .get();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "gateway", "kafka"})
    void queueIsConfiguredResetDescribedAndDeleted(String route) throws Exception {
        String name = "queue-" + route;
        String group = name + " --bootstrap " + node.bootstrap(route.equals("gateway") ? 1 : 0);
        String client = route.equals("kafka") ? " --property retries=100" : "";
        createWithRecords(name);
        assertThat(failed("queues describe " + group)).contains("has no queues");

        done("queues configure " + group + " --config share.retry.backoff.ms=5s");
        assertThat(done("queues configure " + group))
                .contains("source=group share.retry.backoff.ms=5000")
                .doesNotContain("consumer.");
        assertThat(failed("queues configure " + group + " --config share.ordering=random"))
                .contains("share.ordering", "random");

        done("queues reset " + group + client + " --to earliest --topic " + name);
        assertThat(done("queues reset " + group + client + " --shift 2")).contains("partition=0 from=0 to=2");
        assertThat(done("queues list --prefix " + group))
                .startsWith("group=" + name + " partitions=2 backlog=3 inFlight=0 oldestAgeMs=259");
        assertThat(done("queues describe --limit 1 " + group))
                .contains("partitions (1 of 2):", "partition=0 start=2 backlog=3");
        assertThat(done("queues redrive --json " + group)).contains("\"records\":0");
        assertThat(done("groups list --prefix " + group + client)).contains("type=share", "lag=-");
        assertThat(done("groups describe " + group + client)).contains("braid queues describe");
        assertThat(failed("groups reset --to latest " + group + client)).contains("use 'braid queues reset'");

        done("queues delete --dry-run " + group + client);
        done("queues delete " + group + client + " --topic " + name);
        assertThat(done("queues list --prefix " + group)).isEmpty();
        done("queues delete " + group + client);
        assertThat(done("queues delete --if-exists " + group + client)).startsWith("missing");

        done("groups reset " + group + " --to earliest --topic " + name);
        assertThat(failed("queues delete " + group + client)).contains("use 'braid groups delete'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "gateway", "kafka"})
    void offsetsSizesAndLagFollowTrimming(String topic) throws Exception {
        String via = Map.of(
                        "direct",
                        "",
                        "gateway",
                        " --bootstrap " + node.bootstrap(1),
                        "kafka",
                        " --property client.id=x")
                .get(topic);
        createWithRecords(topic);
        done("groups reset " + topic + " --topic " + topic + " --to 3");

        assertThat(done("topics describe " + topic + via).lines())
                .satisfiesExactly(
                        line -> assertThat(line).endsWith(" retention.ms=2419200000"),
                        line -> assertThat(line)
                                .matches("  partition=0 leader=1 replicas=1 isr=1 start=0 end=5 bytes=8\\d\\d"),
                        line -> assertThat(line).endsWith(" start=0 end=0 bytes=0"));
        assertThat(done("groups list --prefix " + topic + via)).isEqualTo(topic + " type=classic state=Empty lag=2\n");

        String trim = "topics trim " + topic + via;
        assertThat(done(trim + " --before latest --dry-run"))
                .isEqualTo("would trim " + topic + " partition=0 from=0 to=5\n");
        assertThat(done(trim + " --before-time 84h")).isEqualTo("trimmed " + topic + " partition=0 from=0 to=2\n");
        assertThat(failed(trim + " --before 6")).contains("offset 6 is past the end offset 5");
        assertThat(run(trim + " --before 1").err()).contains("nothing to trim");
        assertThat(done(trim + " --before -1 --json")).contains("\"before\":2,\"offset\":4,\"outcome\":\"trimmed\"");
        assertThat(done("topics describe --json " + topic + via)).contains("\"start\":4,\"end\":5,");

        assertThat(done("groups delete-offsets " + topic + " --topic " + topic + ":0" + via))
                .isEqualTo("deleted " + topic + " partition=0 committed=3\n");
        assertThat(done("groups list --json --prefix " + topic + via)).endsWith(",\"lag\":0}\n");
    }

    @Test
    void listOfNamesThatExceedsOneRequestIsHandledCompletely() {
        List<String> names = IntStream.rangeClosed(0, Chunks.NAMES)
                .mapToObj(number -> "many." + number)
                .toList();
        String words = String.join(" ", names);

        assertThat(done("topics create " + words).lines())
                .isEqualTo(names.stream().map(name -> "created " + name).toList());
        assertThat(done("topics delete " + words).lines())
                .isEqualTo(names.stream().map(name -> "deleted " + name).toList());
        assertThat(done("topics list --prefix many.")).isEmpty();
    }

    @Test
    void topicsThatAreTrimmedTogetherKeepTheirOwnOffsets() throws Exception {
        createWithRecords("pair.a");
        createWithRecords("pair.b");
        done("topics trim pair.b --before 1");

        assertThat(done("topics trim pair.b pair.a --before -2"))
                .isEqualTo("trimmed pair.a partition=0 from=0 to=3\ntrimmed pair.b partition=0 from=1 to=3\n");
    }

    @Test
    void trimExplainsWhatItCannotTrim() {
        done("topics create compacted --partitions 1 --config cleanup.policy=compact");
        done("topics create view --view-of viewed.");

        assertThat(failed("topics trim compacted --before latest --dry-run")).contains("cleanup.policy=compact,delete");
        assertThat(failed("topics trim view --before latest")).contains("views and internal topics cannot be trimmed");
        assertThat(failed("topics trim compacted:7 --before 0"))
                .isEqualTo("braid: partition 7 of topic compacted does not exist\n");
        assertThat(failed("topics trim none --before 0")).isEqualTo("braid: topic none does not exist\n");
    }

    @Test
    void liveGroupIsProtectedAndItsMembersAreCounted() throws Exception {
        done("topics create read former --partitions 3");
        done("groups reset live --topic read --topic former --to 0");
        try (var consumer = node.consumer("group.id", "live", "enable.auto.commit", "false")) {
            consumer.subscribe(List.of("read"));
            while (consumer.assignment().isEmpty()) {
                consumer.poll(Duration.ofMillis(20));
            }
            for (String command : List.of(
                    "reset live --to 0", "reset live --to 0 --dry-run", "delete live", "delete live --dry-run")) {
                assertThat(run("groups " + command).err()).startsWith("braid: group live has active members; stop");
            }
            for (String mode : List.of("", " --dry-run")) {
                assertThat(failed("groups delete-offsets live --topic read" + mode))
                        .contains("subscribe to topic read");
            }
            assertThat(done("groups delete-offsets live --topic former --dry-run")
                            .lines())
                    .hasSize(3);
            assertThat(done("groups delete-offsets live --topic former").lines())
                    .hasSize(3);
            assertThat(failed("groups delete-offsets live --topic former")).contains("has no offsets");

            assertThat(done("groups describe live --json")).contains("\"partitions\":3}]");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topics create doomed                          | topics delete doomed          | topics list",
                "users set doomed                              | users delete doomed           | users list",
                "quotas set --user doomed --produce 5MB        | quotas delete --user doomed   | quotas list",
                "rules set doomed. retention.ms=1d             | rules delete doomed.          | rules list",
                "acls create doomed --allow read --topic x     | acls delete doomed            | acls list",
            })
    void changesPrintJsonAndDryRunsDeleteNothing(String create, String delete, String list) {
        assertThat(done(create + " --json")).matches("\\{.*doomed.*}\n");
        assertThat(done(delete + " --dry-run --json"))
                .matches("\\{.*doomed.*}\n")
                .doesNotContain("deleted");
        assertThat(done(list)).contains("doomed");
        assertThat(done(delete + " --json")).matches("\\{.*doomed.*}\n");
        assertThat(done(list)).doesNotContain("doomed");
    }

    @Test
    void dryRunsReportWhatWouldFail() {
        done("topics create kept --config segment.ms=1h");
        done("groups reset kept --topic kept --to 0");

        assertThat(done("groups delete kept none --if-exists --dry-run"))
                .isEqualTo("would delete kept\nmissing none\n");
        assertThat(done("groups list --no-lag --prefix kept")).isEqualTo("kept type=classic state=Empty\n");
        assertThat(done("topics alter kept --delete-config segment.ms --partitions 99 --dry-run"))
                .isEqualTo("would alter kept\n");
        assertThat(done("topics describe kept --no-offsets"))
                .contains("segment.ms=3600000")
                .doesNotContain("partitions=99", "end=");
        assertThat(failed("topics delete none --dry-run")).isEqualTo("braid: topic none does not exist\n");
        assertThat(failed("brokers remove 1 --dry-run"))
                .isEqualTo(failed("brokers remove 1"))
                .contains("braid shards drain 1");
    }

    @Test
    void brokerSettingsAreAlteredAndShown() {
        assertThat(done("brokers alter 1 --config log.retention.bytes=2GiB --dry-run"))
                .isEqualTo("would alter broker 1\n");
        assertThat(done("brokers configs")).doesNotContain("log.retention.bytes");
        done("brokers alter 1 --config log.retention.bytes=2GiB");
        assertThat(run("brokers alter --all --config log.retention.bytes=1GB").err())
                .contains("broker 1 overrides");
        assertThat(done("brokers configs 1")).contains("broker=1 source=broker log.retention.bytes=2147483648\n");
        done("brokers alter 1 --delete-config log.retention.bytes");
        assertThat(done("brokers configs")).contains("broker=1 source=cluster log.retention.bytes=1000000000\n");

        assertThat(failed("brokers alter --all --config log.retention.byte=1"))
                .contains("did you mean log.retention.bytes?");
        assertThat(failed("brokers alter --all --config node.id=1")).contains("cannot be updated dynamically");
        assertThat(failed("brokers alter 2 --config log.retention.bytes=1")).contains("broker 2 is not running");
    }

    @Test
    void healthReportsProblemsWithTheirFixes() {
        done("brokers cordon 1");
        try {
            CommandLineRun health = run("health --strict");
            assertThat(health.code()).isEqualTo(ExitCode.FAILED);
            assertThat(health.out())
                    .contains(
                            " brokers=1 running=1 controller=1 errors=0 ",
                            "  warning: broker 1: ",
                            "run braid brokers uncordon 1")
                    .doesNotContain("metadata.version");
            assertThat(done("health --json --bootstrap " + node.bootstrap(1)))
                    .startsWith("{\"status\":\"degraded\",")
                    .contains("\"severity\":\"warning\",\"subject\":\"broker 1\"");
        } finally {
            done("brokers uncordon 1");
        }
    }

    @Test
    void missingPermissionsLeaveDetailsUnknown() throws Exception {
        createWithRecords("guarded");
        done("groups reset guarded --topic guarded --to 0");
        done("acls create other --allow all --group guarded");
        done("acls create * --allow describe,describe-configs --topic guarded");

        CommandLineRun groups = run("groups list --prefix guarded");
        assertThat(groups.code()).isZero();
        assertThat(groups.out()).endsWith(" lag=-\n");
        assertThat(groups.err()).contains("the lag of some groups is unknown", "--group NAME");
        assertThat(failed("topics trim guarded --before latest --dry-run")).contains("requires the delete operation");

        done("acls create * --allow all --deny describe --cluster");
        try {
            CommandLineRun topics = run("topics describe guarded");
            assertThat(topics.code()).isZero();
            assertThat(topics.out()).contains(" start=0 end=5 bytes=-\n");
            assertThat(topics.err()).contains("some sizes are unknown", "--cluster");
            assertThat(failed("health")).contains("braid acls create", "--cluster");
        } finally {
            done("acls delete --cluster");
        }
    }

    @Test
    void profilesSelectCluster(@TempDir Path directory) throws Exception {
        System.setProperty(Profiles.DIRECTORY_PROPERTY, directory.toString());
        try {
            Path file = Files.writeString(
                    directory.resolve("client"),
                    "\uFEFFssl.truststore.location=ca.pem\r\nssl.key.password=h\u00e9llo\r\n");
            done("profiles set other --bootstrap " + node.bootstrap()
                    + " --property security.protocol=NONE --command-config " + file);
            done("profiles set local --bootstrap " + node.bootstrap());
            assertThat(Files.getPosixFilePermissions(directory.resolve("other.properties")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            assertThat(Profiles.read(directory.resolve("other.properties")))
                    .containsEntry("ssl.key.password", "h\u00e9llo");
            assertThat(local("profiles describe other").out())
                    .contains(
                            "  ssl.key.password=(hidden)\n",
                            "location=" + Path.of("ca.pem").toAbsolutePath());

            local("profiles use other");
            assertThat(local("profiles list").out())
                    .endsWith("profile=other bootstrap=" + node.bootstrap() + " current=true\n");
            assertThat(local("brokers list").err())
                    .as("the current profile applies")
                    .contains("other.properties: ", "NONE");
            assertThat(done("brokers list"))
                    .as("except to a cluster named by address")
                    .startsWith("broker=1 ");
            assertThat(local("brokers list --profile local").out()).startsWith("broker=1 ");
            assertThat(local("topics list --profile local").code()).isZero();
            assertThat(local("topics list --profile locl").err()).endsWith("did you mean local?\n");
            assertThat(local("profiles delete ../client").err()).contains("invalid profile name");

            assertThat(local("profiles delete other --dry-run").out()).isEqualTo("would delete other\n");
            assertThat(local("profiles delete other").out()).isEqualTo("deleted other\n");
            assertThat(Profiles.ofUser().current()).isEmpty();
            assertThat(Profiles.ofUser().names()).containsExactly("local");
        } finally {
            System.clearProperty(Profiles.DIRECTORY_PROPERTY);
        }
    }

    private static CommandLineRun local(String command) {
        return CommandLineRun.of(command.split(" "));
    }
}
