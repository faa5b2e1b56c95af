package io.braid.broker.config.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeConfigSources;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import io.braid.broker.config.value.QuorumVoter;
import io.braid.protocol.memory.MemoryShare;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests configurations that were written for Apache Kafka. */
class KafkaKeysTest {

    @Test
    void everyKafkaDefaultIsAcceptedUnlessIgnoringItIsUnsafe() throws IOException {
        Map<String, String> rejected = new TreeMap<>();
        keysOfKafka().forEach((name, value) -> {
            // An empty string cannot represent a key without a default.
            boolean known = value.isEmpty()
                    && (NodeKeys.TABLE.find(name).isPresent()
                            || NodeKeys.TABLE.names(name).size() > 1);
            if (!known) {
                NodeKeys.TABLE.check(name, value).ifPresent(problem -> rejected.put(name, problem.reason()));
            }
        });

        assertThat(rejected.keySet())
                .filteredOn(name -> !name.matches("(ssl|sasl)\\..*"))
                .containsExactly(
                        "alter.config.policy.class.name",
                        "client.quota.callback.class",
                        "config.providers",
                        "cordoned.log.dirs",
                        "create.topic.policy.class.name",
                        "principal.builder.class",
                        "security.providers");
        assertThat(rejected.values()).noneMatch(reason -> reason.contains("unknown"));
    }

    /** The keys of {@code config/server.properties} in Apache Kafka 4. */
    private static Map<String, String> exampleOfKafka() throws IOException {
        Properties example = new Properties();
        example.load(new StringReader("""
                process.roles=broker,controller
                node.id=1
                controller.quorum.bootstrap.servers=localhost:9093
                listeners=PLAINTEXT://:9092,CONTROLLER://:9093
                inter.broker.listener.name=PLAINTEXT
                advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
                controller.listener.names=CONTROLLER
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
                num.network.threads=3
                num.io.threads=8
                socket.send.buffer.bytes=102400
                socket.receive.buffer.bytes=102400
                socket.request.max.bytes=104857600
                log.dirs=/tmp/kraft-combined-logs
                num.partitions=1
                num.recovery.threads.per.data.dir=1
                offsets.topic.replication.factor=1
                share.coordinator.state.topic.replication.factor=1
                share.coordinator.state.topic.min.isr=1
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                log.retention.hours=168
                log.segment.bytes=1073741824
                log.retention.check.interval.ms=300000
                """));
        Map<String, String> texts = new HashMap<>();
        example.stringPropertyNames().forEach(name -> texts.put(name, example.getProperty(name)));
        return texts;
    }

    @Test
    void kafkaExampleConfigurationIsValid() throws Exception {
        NodeConfig.Listeners listeners = NodeConfig.parse(exampleOfKafka()).listeners();

        assertThat(listeners.clients()).containsExactly(Listener.parse("PLAINTEXT://:9092"));
        assertThat(listeners.advertised()).containsExactly(Listener.parse("PLAINTEXT://localhost:9092"));
        assertThat(listeners.controller()).isEqualTo(HostPort.parse(":9093"));
    }

    /** Returns the example with changes, separated by spaces. A key without a value is removed. */
    private static NodeConfig exampleWith(String changes) throws Exception {
        Map<String, String> texts = exampleOfKafka();
        for (String change : changes.split(" ", -1)) {
            String[] pair = change.split("=", 2);
            texts.compute(pair[0], (key, before) -> pair.length == 1 ? null : pair[1]);
        }
        return new NodeConfigSources().settings(texts).parse();
    }

    @Test
    void exampleBrokerFindsItsControllerByAddress() throws Exception {
        NodeConfig config = exampleWith("process.roles=broker node.id=2 listeners=PLAINTEXT://localhost:9092");

        assertThat(config.quorum().voters())
                .containsExactly(new QuorumVoter(QuorumVoter.UNKNOWN_ID, "localhost", 9093, 9094));
        assertThat(config.listeners().interBrokerAdvertised()).isEqualTo(HostPort.parse("localhost:9692"));
    }

    @Test
    void clusterOnMachinesOpensItsPeerPortsOnKafkasHosts() throws Exception {
        NodeConfig.Listeners listeners = exampleWith(
                        "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093 advertised.listeners=PLAINTEXT://a:9092")
                .listeners();

        assertThat(List.of(listeners.raft(), listeners.interBroker(), listeners.interBrokerAdvertised()))
                .map(HostPort::toString)
                .containsExactly("0.0.0.0:9094", "0.0.0.0:9692", "a:9692");
    }

    @Test
    void interBrokerListenerWithAHostAdvertisesThatHost() throws Exception {
        NodeConfig config = exampleWith("listeners=PLAINTEXT://a:9092,CONTROLLER://:9093"
                + " advertised.listeners=PLAINTEXT://public:9092 inter.broker.listener=a:9095");

        assertThat(config.listeners().interBrokerAdvertised()).isEqualTo(HostPort.parse("a:9095"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "controller.quorum.voters=1@a:9093,2@b:9094 | 9094 | true",
                "controller.quorum.voters=1@a:9093,2@a:9094 | 9594 | true",
                "controller.quorum.voters=1@a:9093,2@b:9093 listeners=PLAINTEXT://:9094,CONTROLLER://:9093 | 9594 | true",
                "controller.quorum.voters=1@a:9093:7000,2@b:9093:7000 | 7000 | false",
                "controller.quorum.bootstrap.servers=a:9093,b:9093 | 9094 | true",
            })
    void raftPortAvoidsThePortsThatKafkaUses(String changes, int port, boolean discovery) throws Exception {
        NodeConfig config = exampleWith(changes);

        assertThat(config.listeners().raft().port()).isEqualTo(port);
        assertThat(config.quorum().discovery()).isEqualTo(discovery);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "confluent.metrics.reporter.topic.replicas=1",
                "inter.broker.protocol.version=3.6",
                "zookeeper.connection.timeout.ms=18000",
                "zookeeper.connect=zk:2181",
                "broker.id=-1",
                "log.dir=/other",
                "create.topic.policy.class.name=",
                "principal.builder.class=org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
                "listener.name.sasl_ssl.ssl.client.auth=required"
            })
    void settingThatKafkaIgnoresIsListedOnce(String setting) throws Exception {
        assertThat(exampleWith(setting).values().withoutEffect())
                .containsOnlyOnce(setting.substring(0, setting.indexOf('=')))
                .doesNotContain("controller.listener.names", "inter.broker.listener.name");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ssl.client.auht=required | did you mean ssl.client.auth?",
                "principal.builder.class=my.Builder | plugin classes are not supported",
                "controller.quorum.bootstrap.servers zookeeper.connect=zk:2181 | ZooKeeper is not supported",
                "config.providers=vault config.providers.vault.class=my.Vault | must be one of",
                "controller.quorum.voters=1@a:9093,2@b:9093 advertised.listeners=PLAINTEXT://a:9092"
                        + " listener.security.protocol.map=PLAINTEXT:sasl_plaintext | set sasl.mechanism.inter.broker.protocol",
            })
    void settingThatIsUnsafeToIgnoreIsRejected(String changes, String message) {
        assertThatThrownBy(() -> exampleWith(changes)).hasMessageContaining(message);
    }

    @Test
    void kafkasHeartbeatIntervalExtendsTheSessionTimeout() throws Exception {
        assertThat(exampleWith("broker.heartbeat.interval.ms=2000").quorum().sessionTimeoutMs())
                .isEqualTo(9000);
    }

    @Test
    void fileProviderSuppliesAValue(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("values"), "rack=north");
        String provider = "config.providers=file"
                + " config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider ";

        assertThat(exampleWith(provider + "broker.rack=${file:" + file + ":rack}")
                        .node()
                        .rack())
                .contains("north");
        assertThatThrownBy(() -> exampleWith(provider + "broker.rack=${file:" + file + ":zone}"))
                .hasMessageContaining("has no value for the reference");
    }

    @Test
    void controllerHasOneListener() throws IOException {
        Map<String, String> texts = exampleOfKafka();
        texts.remove("controller.quorum.bootstrap.servers");
        texts.put("controller.listener", "127.0.0.1:9097");

        assertThatThrownBy(() -> NodeConfig.parse(texts))
                .hasMessageContaining("CONTROLLER://:9093 is listed in controller.listener.names");
    }

    @Test
    void flushSchedulerIntervalAppliesUnlessTheFlushIntervalIsSet() throws ConfigException {
        Map<String, String> alone = Map.of("log.flush.scheduler.interval.ms", "200");
        Map<String, String> both = Map.of("log.flush.scheduler.interval.ms", "200", "log.flush.interval.ms", "900");

        assertThat(NodeKeys.flushIntervalMs(NodeConfig.parse(Map.of()).values()))
                .isEqualTo(5000);
        assertThat(NodeKeys.flushIntervalMs(NodeConfig.parse(alone).values())).isEqualTo(200);
        assertThat(NodeKeys.flushIntervalMs(NodeConfig.parse(both).values())).isEqualTo(900);
    }

    @Test
    void sizesAndTimesAboveTheMaximumAreCapped() throws ConfigException {
        NodeConfig config = NodeConfig.parse(Map.of(
                "log.segment.bytes", "2147483647",
                "log.flush.interval.ms", "9223372036854775807",
                "replica.fetch.max.bytes", "104857600",
                "queued.max.request.bytes", "-1"));

        assertThat(List.of(
                        (long) config.get(NodeKeys.LOG_SEGMENT_BYTES),
                        config.get(NodeKeys.LOG_FLUSH_INTERVAL_MS),
                        (long) config.get(ReplicationKeys.FETCH_MAX_BYTES),
                        MemoryPlan.of(config.values()).requestedBytes(MemoryShare.CLIENT_REQUESTS)))
                .containsExactly(1L << 30, 3_600_000L, 64L << 20, Long.MAX_VALUE);
    }

    private static Map<String, String> keysOfKafka() throws IOException {
        Properties keys = new Properties();
        try (InputStream file = KafkaKeysTest.class.getResourceAsStream("kafka-broker-keys.properties")) {
            keys.load(file);
        }
        Map<String, String> defaults = new TreeMap<>();
        keys.stringPropertyNames().forEach(name -> defaults.put(name, keys.getProperty(name)));
        return defaults;
    }
}
