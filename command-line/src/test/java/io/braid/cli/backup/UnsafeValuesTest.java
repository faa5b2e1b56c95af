package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.braid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.NodeInternals;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.image.config.ConfigResourceType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a node with an object store, whose topic {@code old} has a value that an earlier release accepted. */
@Timeout(180)
class UnsafeValuesTest {
    private static final String NO_UPLOAD = "remote.log.copy.disable=true";

    @TempDir
    static Path dir;

    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.start(dir.resolve("data"), BackupSupport.settings(Files.createDirectory(dir.resolve("store"))));
        braid(node, "topics create old plain");
        var stored = ConfigChange.Operation.set("remote.log.copy.disable", "true");
        NodeInternals.submit(
                node.node(),
                new Command.AlterConfigs(
                        List.of(new ConfigChange(ConfigResourceType.TOPIC, "old", false, List.of(stored))), false));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({
        "remote.log.copy.disable, TRUE, a cluster with an object store uploads every topic",
        "remote.log.delete.on.disable, true, records stay in the object store",
        "file.delete.delay.ms, 60001, deleted records are not kept"
    })
    void topicsAndRulesRejectTheValue(String key, String value, String cause) throws Exception {
        String setting = key + "=" + value;
        for (String command :
                new String[] {"topics create new --config ", "topics alter plain --config ", "rules set a. "}) {
            assertThat(failure(command + setting)).contains(setting + ": " + cause);
        }
        TestHttpClient http = new TestHttpClient(node.adminAddress());
        String settings = "'settings':{'" + key + "':'" + value + "'}";
        assertThat(http.post("/v1/topics", "{'name':'new'," + settings + "}").text())
                .contains(setting + ": " + cause);
        assertThat(http.send("PATCH", "/v1/topics/plain", "{" + settings + "}").text())
                .contains(setting + ": " + cause);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.segment.delete.delay.ms=60001",
                "transaction.state.log.min.isr=3",
                "share.coordinator.state.topic.min.isr=3"
            })
    void nodeRejectsTheValue(String setting) {
        assertThatThrownBy(() -> NodeConfig.parse(TestNode.config(dir.resolve("other"), setting.split("="))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(setting + ": ");
        assertThat(failure("brokers alter --all --config " + setting)).contains(setting + ": ");
    }

    @Test
    void defaultsAreAccepted() {
        assertThat(
                        braid(
                                node,
                                "topics create usual --config remote.log.copy.disable=false --config file.delete.delay.ms=60000"))
                .contains("usual");
    }

    @Test
    void ruleCannotAllowUncleanElections() {
        assertThat(failure("rules set a. unclean.leader.election.enable=true")).contains("enable it for each topic");
    }

    @Test
    void storedValueBlocksNeitherChangesNorRestores() throws Exception {
        braid(node, "topics alter old --config max.message.bytes=5000");
        braid(node, "topics alter old --config max.message.bytes=6000 --config " + NO_UPLOAD);
        assertThat(braid(node, "topics describe old")).contains("max.message.bytes=6000", NO_UPLOAD);
        BackupSupport.create(node);
        braid(node, "topics delete old");

        braid(node, "topics restore old");

        assertThat(braid(node, "topics describe old"))
                .contains("max.message.bytes=6000")
                .doesNotContain(NO_UPLOAD);
    }

    private static String failure(String command) {
        CommandLineRun run = CommandLineRun.withInput("", (command + " --bootstrap " + node.bootstrap()).split(" "));
        assertThat(run.code()).as(command).isNotZero();
        return run.err();
    }
}
