package io.braid.broker.config.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeConfigSources;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.TopicDefaultKeys;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigTableTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            value = {
                "node.id                    | 7                         | -",
                "node.id                    | -1                        | must be an integer from 0 to 2147483647",
                "node.id                    | one                       | must be an integer from 0 to 2147483647",
                "node.id                    | 99999999999               | must be an integer from 0 to 2147483647",
                "process.roles              | broker                    | -",
                "process.roles              | ' broker , controller '   | -",
                "process.roles              | ''                        | must be a list of broker, controller",
                "process.roles              | broker,broker             | must be a list of broker, controller",
                "process.roles              | broker,king               | must be a list of broker, controller",
                "listeners                  | PLAINTEXT://127.0.0.1:0   | -",
                "listeners                  | A://h:1,B://[::1]:2       | -",
                "listeners                  | 127.0.0.1:9092            | must be a list of NAME://host:port with unique names",
                "listeners                  | PLAINTEXT://h:99999       | port 99999 is outside the range 0 to 65535",
                "listeners                  | PLAINTEXT://::1:1         | must be a list of NAME://host:port with unique names",
                "admin.listener             | 127.0.0.1:9644            | -",
                "admin.listener             | 127.0.0.1                 | 'must be host:port, where port 0 selects a free port'",
                "flush                      | group                     | -",
                "flush                      | GROUP                     | 'must be one of replicated, group'",
                "log.segment.bytes          | 1048576                   | -",
                "log.segment.bytes          | 1048575                   | 'must be an integer of at least 1048576 (capped at 1073741824) (bytes)'",
                "auto.create.topics.enable  | FALSE                     | -",
                "auto.create.topics.enable  | yes                       | must be true or false",
                "log.cleaner.min.cleanable.ratio | 0.25                 | -",
                "log.cleaner.min.cleanable.ratio | 1.01                 | must be a number from 0 to 1",
                "log.cleaner.min.cleanable.ratio | NaN                  | must be a number from 0 to 1",
                "log.retention.hours        | 24                        | -",
                "log.retention.hours        | -1                        | -",
                "log.retention.hours        | 9223372036854775807       | 'is multiplied by 3600000 to set log.retention.ms, which must be an integer of at least -1'",
                "controller.quorum.voters   | ''                        | -",
                "controller.quorum.voters   | 1@a:9093,2@[::1]:9093:9999 | -",
                "controller.quorum.voters   | 1@a                       | must be a list of id@host:port or id@host:port:raft-port",
                "controller.quorum.voters   | a:9093                    | must be a list of id@host:port or id@host:port:raft-port",
                "controller.quorum.voters   | 1@a:65535                 | 'the default Raft port, 65535 + 1, is out of range; specify one, as in 1@a:65535:9094'",
                "log.segmnt.bytes           | 1                         | unknown node key; did you mean log.segment.bytes?",
                "num.partition              | 1                         | unknown node key; did you mean num.partitions?",
                "zookeeper.connect          | x                         | 'ZooKeeper is not supported; list the controllers in controller.quorum.voters'",
                "ssl.keystore.location      | x                         | -",
                "listener.name.tls.ssl.keystore.location | x             | -",
                "listener.name.tls.ssl.keystore.type | PKCS              | 'must be one of JKS, PKCS12, PEM'",
                "listener.name.tls.log.dirs | x                         | cannot be set per listener",
                "ssl.engine.factory.class   | x                         | plugin classes are not supported",
                "listener.security.protocol.map | CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT | -",
                "listener.security.protocol.map | PLAINTEXT:TLS         | 'must be a list of NAME:PROTOCOL, where PROTOCOL is PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL'",
                "num.replica.fetchers       | 2                         | -",
                "num.replica.fetchers       | two                       | must be an integer from -2147483648 to 2147483647",
                "log.roll.jitter.ms         | ''                        | -",
                "broker.id                  | -2                        | must be an integer from 0 to 2147483647",
                "max.connections.per.ip.overrides | '10.0.0.7:5, [::1]:0,::1:7,some.host:9' | -",
                "max.connections.per.ip.overrides | 10.0.0.7            | 'must be a list of host:connections, such as 10.0.0.7:100'",
            })
    void eachValueIsAcceptedOrRejectedWithAReason(String key, String value, String problem) {
        assertThat(NodeKeys.TABLE.check(key, value).map(ConfigProblem::reason).orElse(null))
                .isEqualTo(problem);
    }

    @Test
    void describedDocumentationIsPlainText() {
        assertThat(NodeKeys.ADMIN_LISTENER.documentation()).contains("the REST API at /v1");
        assertThat(NodeKeys.TABLE.keys())
                .allSatisfy(key -> assertThat(key.documentation()).doesNotContain("]("));
    }

    @Test
    void allProblemsAreReportedTogether() {
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("node.id", "x", "flush", "y", "no.such.key.at.all", "z")))
                .isInstanceOf(ConfigException.class)
                .hasMessage("""
                        flush=y: must be one of replicated, group
                        no.such.key.at.all=z: unknown node key
                        node.id=x: must be an integer from 0 to 2147483647""");
    }

    @Test
    void problemIsOneLineForAnyValue() {
        ConfigProblem problem = new ConfigProblem("a\nb", "x".repeat(1000) + "\u001b[31m", "must be y");

        assertThat(problem.message()).hasSizeLessThan(300).doesNotContain("\n", "\u001b");
    }

    @Test
    void finerUnitTakesPrecedenceOverCoarserOne() throws ConfigException {
        assertThat(NodeKeys.TABLE.parse(Map.of("log.retention.hours", "2")).get(TopicDefaultKeys.LOG_RETENTION_MS))
                .isEqualTo(7_200_000L);
        assertThat(NodeKeys.TABLE
                        .parse(Map.of("log.retention.hours", "2", "log.retention.minutes", "3"))
                        .get(TopicDefaultKeys.LOG_RETENTION_MS))
                .isEqualTo(180_000L);
        assertThat(NodeKeys.TABLE
                        .parse(Map.of("log.retention.hours", "2", "log.retention.ms", "-1"))
                        .get(TopicDefaultKeys.LOG_RETENTION_MS))
                .isEqualTo(-1L);
    }

    @Test
    void keyAndAliasMustAgree() throws ConfigException {
        assertThat(NodeKeys.TABLE
                        .parse(Map.of("broker.id", "7", "node.id", "7"))
                        .get(NodeKeys.NODE_ID))
                .isEqualTo(7);
        assertThatThrownBy(() -> NodeKeys.TABLE.parse(Map.of("broker.id", "7", "node.id", "8")))
                .hasMessage("broker.id=7: is an alias for node.id, which is set to 8; remove one of the two");
    }

    @Test
    void commandLineTakesPrecedenceUnderAnyAlias() throws ConfigException {
        NodeConfigSources sources = new NodeConfigSources()
                .environment(Map.of("BRAID_LOG_RETENTION_MS", "5", "BRAID_NODE_ID", "7"))
                .settings(Map.of("log.retention.hours", "1", "broker.id", "8"));

        assertThat(sources.parse().node().nodeId()).isEqualTo(8);
        assertThat(sources.parse().values().get(TopicDefaultKeys.LOG_RETENTION_MS))
                .isEqualTo(3_600_000L);
    }

    @Test
    void keysWithoutEffectAreAcceptedAndListed() throws ConfigException {
        NodeConfig config = NodeConfig.parse(
                Map.of("num.partitions", "2", "num.replica.fetchers", "2", "transaction.state.log.min.isr", "1"));

        assertThat(config.values().withoutEffect())
                .containsExactly("num.replica.fetchers", "transaction.state.log.min.isr");
    }

    @Test
    void environmentCanNameEveryKey() {
        for (ConfigKey<?> key : NodeKeys.TABLE.keys()) {
            String variable = "BRAID_" + key.name().toUpperCase(Locale.ROOT).replace('.', '_');
            assertThat(new NodeConfigSources()
                            .environment(Map.of(variable, "x"))
                            .texts())
                    .containsOnlyKeys(key.name());
        }
    }
}
