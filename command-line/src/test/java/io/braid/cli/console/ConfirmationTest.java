package io.braid.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs destructive commands and lists against a live node, as a user at a terminal and as a script. */
@Timeout(180)
class ConfirmationTest {
    private static TestNode node;

    /** Creates topics with ten records per partition that are two hours old. */
    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = TestNode.start(data, "log.retention.check.interval.ms", "3600000");
        script("rules set shop. retention.ms=1h");
        script("rules set shop.eu. retention.ms=1w");
        script("topics create shop.eu.orders -p 2");
        script("topics create shop.eu.kept -c retention.ms=-1");
        script("topics create wide -p 2000");
        script("topics create empty");
        script("topics create view --view-of shop.eu.kept");
        load("shop.eu.orders", 2);
        load("shop.eu.kept", 1);
        load("wide", 2000);
        script("groups reset billing --topic shop.eu.orders --to 4");
        script("groups reset ahead --topic shop.eu.orders --to 9");
        script("groups reset viewer --topic view --to latest");
        script("queues reset workers --topic shop.eu.orders --to 4");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void load(String topic, int partitions) {
        long timeMs = System.currentTimeMillis() - 7_200_000;
        String lines = IntStream.range(0, 10 * partitions)
                .mapToObj(i -> "{\"value\":1,\"partition\":" + i / 10 + ",\"timestamp\":" + timeMs + "}\n")
                .collect(Collectors.joining());
        assertThat(run("", lines, "produce --from-json " + topic).err()).isEmpty();
    }

    private static CommandLineRun run(String terminals, String input, String command) {
        System.setProperty(Progress.TERMINALS, terminals);
        try {
            return CommandLineRun.withInput(input, (command + " --bootstrap " + node.bootstrap()).split(" "));
        } finally {
            System.clearProperty(Progress.TERMINALS);
            System.clearProperty(Confirmation.SCRIPT);
        }
    }

    private static String script(String command) {
        CommandLineRun run = run("", "", command);
        assertThat(run.code()).as(run.err()).isZero();
        return run.out();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topics alter shop.eu.orders -c retention.ms=6m | deletes about 20 records now.",
                "topics alter shop.eu.orders -c retention.ms=1d | shortens the retention of about 20 records.",
                "topics alter shop.eu.orders -c retention.bytes=1 | deletes about 20 records now or as their segments expire.",
                "topics alter shop.eu.orders -c cleanup.policy=compact | keeps only the latest record per key among about 20 records.",
                "topics alter shop.eu.kept --delete-config retention.ms | shortens the retention of about 10 records.",
                "rules set shop.eu. retention.ms=1h | deletes about 20 records now.",
                "rules delete shop.eu. | deletes about 20 records now.",
                "brokers alter --all --config log.retention.bytes=1 | deletes about",
                "topics delete shop.eu.orders view missing | deletes about 20 records now.",
                "topics delete --prefix shop. | deletes about 30 records now.",
                "topics delete wide | deletes about 20,000 records now (estimated from 1,000 of 2,000 partitions).",
                "topics trim shop.eu.orders --before 3 | deletes about 6 records now.",
                "groups reset billing --to earliest | replays about 8 records.",
                "groups reset billing --to-time now | skips about 12 records.",
                "groups reset billing --from-group ahead | skips about 10 records.",
                "groups reset viewer --to earliest | because the offsets of a view have gaps",
                "groups delete billing | deletes the offsets of billing,",
                "groups delete-offsets billing --topic shop.eu.orders | deletes the offsets of billing in shop.eu.orders,",
                "queues reset workers --shift -1 | replays about 2 records (the queues also forget",
                "queues delete workers | deletes the queues of workers,"
            })
    void declinedChangeOnlyShowsItsEffect(String command, String effect) {
        CommandLineRun run = run("012", "no\n", command);

        assertThat(run.err()).contains(effect, "Type yes", "nothing was");
        assertThat(run.out()).isEmpty();
        assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topics alter wide -c retention.ms=6months",
                "topics alter empty -c retention.ms=1s",
                "topics alter shop.eu.orders -c retention.ms=1s --dry-run",
                "rules set shop. retention.ms=30m",
                "groups reset new --topic shop.eu.orders --to earliest",
                "queues redrive workers"
            })
    void harmlessChangeNeedsNoConfirmation(String command) {
        CommandLineRun run = run("012", "", command);

        assertThat(run.code()).as(run.err()).isZero();
    }

    @Test
    void confirmedAndScriptedChangesTakeEffect() {
        load("trimmed", 1);

        assertThat(run("012", "", "topics trim trimmed --before 9").code()).isEqualTo(ExitCode.FAILED);
        assertThat(run("012", "yes\n", "topics trim trimmed --before 1").out()).contains("from=0 to=1");
        assertThat(run("012", "", "topics trim trimmed --before 2 --yes").out()).contains("from=1 to=2");
        assertThat(run("02", "", "topics trim trimmed --before 3").out()).contains("from=2 to=3");
        assertThat(run("12", "", "topics trim trimmed --before 4").out()).contains("from=3 to=4");
        System.setProperty(Confirmation.SCRIPT, "true");
        assertThat(run("012", "", "topics trim trimmed --before 5").out()).contains("from=4 to=5");
    }

    @Test
    void epochSecondsDoNotRewindAGroup() {
        String reset = "groups reset timed --topic shop.eu.kept --to-time ";

        assertThat(script(reset + System.currentTimeMillis() / 1000)).contains("to=10");
        assertThat(run("", "", reset + "20270131").code()).isEqualTo(ExitCode.USAGE);
        assertThat(run("012", "no\n", reset + "3600").err()).contains("replays about 10 records");
        assertThat(script(reset + "86400000")).contains("from=10 to=0");
    }

    @ParameterizedTest
    @CsvSource({
        "topics list, wide +2000 +1 +-",
        "topics list --property retries=3, wide +2000 +1",
        "groups list, GROUP +TYPE +STATE .*LAG",
        "groups describe billing, shop.eu.orders +1 +4 +10 +6 +-",
        "queues list, GROUP +PARTITIONS +BACKLOG.*",
        "queues describe workers, TOPIC +PARTITION +START.*",
        "brokers list, BROKER +STATE.*",
        "shards list, SHARD +POOL.*",
        "rules list, shop.eu. +retention.ms=604800000",
        "topics usage, PREFIX +TOPICS.*"
    })
    void onlyATypedCommandPrintsATable(String command, String row) {
        assertThat(run("012", "", command).out().lines()).anyMatch(line -> line.matches(row));
        assertThat(run("012", "", command + " --json").out()).startsWith("{");
        assertThat(run("02", "", command).out().lines()).isNotEmpty().noneMatch(line -> line.matches(row));
        System.setProperty(Confirmation.SCRIPT, "true");
        assertThat(run("012", "", command).out().lines()).isNotEmpty().noneMatch(line -> line.matches(row));
    }
}
