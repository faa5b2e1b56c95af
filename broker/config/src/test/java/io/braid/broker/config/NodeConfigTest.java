package io.braid.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.Listener;
import io.braid.broker.config.value.QuorumVoter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigTest {

    @Test
    void emptyConfigurationHasBothRoles() throws ConfigException {
        NodeConfig config = NodeConfig.parse(Map.of());

        assertThat(config.node().nodeId()).isEqualTo(1);
        assertThat(config.node().isBroker()).isTrue();
        assertThat(config.node().isController()).isTrue();
        assertThat(config.node().rack()).isEmpty();
        assertThat(config.listeners().clients()).containsExactly(Listener.parse("PLAINTEXT://127.0.0.1:9092"));
        assertThat(config.listeners().advertised()).isEqualTo(config.listeners().clients());
        assertThat(config.logDirectories()).containsExactly(Path.of("./braid-data"));
        assertThat(config.quorum().voters()).isEmpty();
        assertThat(config.quorum().directory()).isEqualTo(Path.of("./braid-data"));
        assertThat(config.networkThreads()).isPositive();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "listeners=A://h:1,A://h:2 | listeners | lists A twice",
                "listeners=PLAINTEXT://:9092 | listeners | set the address for clients in advertised.listeners",
                "advertised.listeners=OTHER://h:1 | advertised.listeners | OTHER is not defined in listeners",
                "advertised.listeners=PLAINTEXT://0.0.0.0:1 | advertised.listeners | specify a host",
                "admin.listener=127.0.0.1:9092 | admin.listener | is already used by listeners",
                "admin.listener=:9092 | admin.listener | is already used by listeners",
                "controller.quorum.voters=1@h:9091 | controller.quorum.voters | is this controller's Raft address",
                "controller.quorum.voters=2@h:1 | controller.quorum.voters | must include this controller, node 1",
                "controller.quorum.voters=1@h:1,1@h:2 | controller.quorum.voters | lists node 1 twice",
                "process.roles=broker | controller.quorum.voters | must list the controllers",
                "log.segment.initial.bytes=1073741824 | log.segment.initial.bytes | must be at most log.segment.bytes",
                "broker.heartbeat.interval.ms=2000 | broker.heartbeat.interval.ms | at most half of",
            })
    void inconsistentKeysAreRejected(String setting, String key, String reason) {
        String[] pair = setting.trim().split("=", 2);

        assertThatThrownBy(() -> NodeConfig.parse(Map.of(pair[0], pair[1])))
                .isInstanceOfSatisfying(
                        ConfigException.class,
                        e -> assertThat(e.problems()).anySatisfy(problem -> {
                            assertThat(problem.key()).isEqualTo(key);
                            assertThat(problem.reason()).contains(reason);
                        }));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "listeners=PLAINTEXT://h:70000 | port 70000 is outside the range 0 to 65535",
                "advertised.listeners=PLAINTEXT://[::1]:65536 | port 65536 is outside the range 0 to 65535",
                "controller.listener=h:99999999999 | port 99999999999 is outside the range 0 to 65535",
                "raft.listener=h:65536 | port 65536 is outside the range 0 to 65535",
                "inter.broker.listener=h:65536 | port 65536 is outside the range 0 to 65535",
                "advertised.inter.broker.listener=h:65536 | port 65536 is outside the range 0 to 65535",
                "admin.listener=:65536 | port 65536 is outside the range 0 to 65535",
                "controller.quorum.voters=1@h:70000 | port 70000 is outside the range 0 to 65535",
                "controller.quorum.voters=1@h:700000:7000 | port 700000 is outside the range 0 to 65535",
                "controller.quorum.voters=1@h:7000:70000 | port 70000 is outside the range 0 to 65535",
                "controller.quorum.voters=1@h:0 | port 0 is outside the range 1 to 65535",
                "controller.quorum.voters=1@h:65535 | 'the default Raft port, 65535 + 1, is out of range; specify one, as in 1@h:65535:9094'",
                "controller.quorum.voters=1@0.0.0.0:1 | nodes cannot connect to the wildcard address 0.0.0.0:1; specify a host",
                "admin.listener=h:1x | must be host:port, where port 0 selects a free port",
            })
    void invalidAddressIsRejectedWithAReason(String setting, String reason) {
        String[] pair = setting.trim().split("=", 2);

        assertThatThrownBy(() -> NodeConfig.parse(Map.of(pair[0], pair[1])))
                .isInstanceOfSatisfying(
                        ConfigException.class,
                        e -> assertThat(e.problems()).contains(new ConfigProblem(pair[0], pair[1], reason)));
    }

    @ParameterizedTest
    @ValueSource(ints = {9093, 9094, 9095})
    void standaloneNodeLeavesItsDefaultPeerPortsToClients(int port) throws ConfigException {
        NodeConfig.Listeners listeners = NodeConfig.parse(Map.of("listeners", "PLAINTEXT://localhost:" + port))
                .listeners();

        assertThat(List.of(
                        listeners.controller().port(), listeners.interBroker().port()))
                .doesNotContain(port);
    }

    @Test
    void portZeroMayBeUsedForEveryListener() throws ConfigException {
        NodeConfig config = NodeConfig.parse(Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "controller.listener", "127.0.0.1:0",
                "raft.listener", "127.0.0.1:0",
                "inter.broker.listener", "127.0.0.1:0",
                "admin.listener", "127.0.0.1:0"));

        assertThat(config.listeners().admin().port()).isZero();
    }

    @Test
    void advertisedListenerReplacesTheBoundOneOfItsName() throws ConfigException {
        NodeConfig config = NodeConfig.parse(
                Map.of("listeners", "IN://:1,OUT://h:2", "advertised.listeners", "in://broker1.example:11"));

        assertThat(config.listeners().advertised())
                .containsExactly(Listener.parse("IN://broker1.example:11"), Listener.parse("OUT://h:2"));
    }

    @ParameterizedTest
    @CsvSource({
        "1@h:9093, 1, h, 9093, 9094",
        "2@h:9093:7000, 2, h, 9093, 7000",
        "3@[fe80::1]:9093, 3, fe80::1, 9093, 9094",
        "4@[fe80::1]:9093:7000, 4, fe80::1, 9093, 7000",
    })
    void voterHasAControllerPortAndARaftPort(String text, int id, String host, int controllerPort, int raftPort) {
        assertThat(QuorumVoter.parse(text)).isEqualTo(new QuorumVoter(id, host, controllerPort, raftPort));
    }

    @Test
    void commandLineWinsOverEnvironmentAndEnvironmentOverFile(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(directory.resolve("a.properties"), "node.id=1\nbroker.rack=\u00e4\nflush=group\n");

        Map<String, String> texts = new NodeConfigSources()
                .file(file)
                .environment(Map.of("BRAID_NODE_ID", "2", "BRAID_FLUSH", "replicated", "HOME", "/"))
                .settings(Map.of("node.id", "3"))
                .texts();

        assertThat(texts).isEqualTo(Map.of("node.id", "3", "broker.rack", "\u00e4", "flush", "replicated"));
    }

    @Test
    void problemsOfVariablesAreListedUnderTheirNames() {
        NodeConfigSources sources = new NodeConfigSources()
                .environment(Map.of("BRAID_NODE_ID", "x", "BRAID_LOG_DIRSS", "/d", "BRAID_FLUSH", "never"))
                .settings(Map.of("flush", "perhaps"));

        assertThatThrownBy(sources::parse)
                .isInstanceOfSatisfying(
                        ConfigException.class,
                        e -> assertThat(e.problems())
                                .extracting(ConfigProblem::key)
                                .containsExactlyInAnyOrder("BRAID_NODE_ID", "BRAID_LOG_DIRSS", "flush"))
                .hasMessageContaining("BRAID_LOG_DIRSS=/d: unknown node key; did you mean log.dirs?");
    }

    @Test
    void variablesOfTheLauncherAndTheCommandLineAreNotKeys() throws IOException {
        String launcher = Files.readString(Path.of("../../bin/braid"));
        String guide = Files.readString(Path.of("../../docs/guides/command-line.md"));
        Matcher named = Pattern.compile("\\bBRAID_[A-Z_]+").matcher(launcher + guide);
        Map<String, String> environment = new HashMap<>();
        while (named.find()) {
            environment.put(named.group(), "x");
        }

        assertThat(environment).containsKeys("BRAID_HEAP", "BRAID_CDS_DIR", "BRAID_BOOTSTRAP", "BRAID_TABLES");
        assertThat(new NodeConfigSources().environment(environment).texts()).isEmpty();
    }

    @Test
    void unreadableFileIsReported(@TempDir Path directory) throws IOException {
        Path broken = Files.writeString(directory.resolve("broken"), "a=\\u00zz");

        assertThatThrownBy(() -> new NodeConfigSources().file(directory.resolve("missing")))
                .isInstanceOf(IOException.class)
                .hasMessageEndingWith("missing: no such file");
        assertThatThrownBy(() -> new NodeConfigSources().file(broken))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("broken: ");
    }
}
