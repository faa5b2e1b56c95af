package io.braid.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import io.braid.log.disk.CheckedProperties;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Combines the image's variables, as the Dockerfile sets them, with files, other variables and JAAS files. */
class NodeConfigSourcesTest {
    private static final String PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String KAFKA_NODE = "KAFKA_NODE_ID=1 KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER ";

    @TempDir
    Path directory;

    /** Both arguments are lists of NAME=VALUE, separated by spaces. */
    private NodeConfigSources inImage(String file, String variables) throws IOException {
        Map<String, String> environment = new HashMap<>();
        Matcher variable = Pattern.compile("((?:BRAID|KAFKA)_\\w+)=(\\S*)")
                .matcher(Files.readString(Path.of("../../Dockerfile")) + " BRAID_FALLBACK_LOG_DIRS=" + directory + " "
                        + variables);
        while (variable.find()) {
            environment.put(variable.group(1), variable.group(2));
        }
        return new NodeConfigSources()
                .file(Files.writeString(directory.resolve("node.properties"), file.replace(' ', '\n')))
                .environment(environment);
    }

    @Test
    void imageServesAllInterfacesByDefault() throws Exception {
        NodeConfigSources sources = inImage("", "");

        assertThat(sources.parse().listeners())
                .isEqualTo(new NodeConfig.Listeners(
                        List.of(Listener.parse("PLAINTEXT://0.0.0.0:9092")),
                        List.of(Listener.parse("PLAINTEXT://localhost:9092")),
                        HostPort.parse("0.0.0.0:9093"),
                        HostPort.parse("0.0.0.0:9094"),
                        HostPort.parse("0.0.0.0:9095"),
                        HostPort.parse("localhost:9095"),
                        HostPort.parse("0.0.0.0:9644")));
        assertThat(sources.warnings()).isEmpty();
    }

    @Test
    void securedFileOverridesTheImageAndKeepsPeerListenersLocal() throws Exception {
        NodeConfig config =
                inImage("listeners=SASL_PLAINTEXT://a:9092 log.dir=/data", "").parse();

        assertThat(config.listeners().clients()).containsExactly(Listener.parse("SASL_PLAINTEXT://a:9092"));
        assertThat(config.listeners().advertised()).isEqualTo(config.listeners().clients());
        assertThat(List.of(config.listeners().controller(), config.listeners().interBroker()))
                .allMatch(address -> address.host().equals("127.0.0.1"));
        assertThat(config.logDirectories()).containsExactly(Path.of("/data"));
    }

    @Test
    void securedClusterStillReachesItsPeers() throws Exception {
        NodeConfig.Listeners listeners = inImage(
                        "listeners=SASL_PLAINTEXT://a:9092 controller.quorum.voters=1@a:9093,2@b:9093 inter.broker.listener=a:9095",
                        "BRAID_CLUSTER_ALLOW_PLAINTEXT=true")
                .parse()
                .listeners();

        assertThat(listeners.controller()).isEqualTo(HostPort.parse("0.0.0.0:9093"));
        assertThat(listeners.interBrokerAdvertised()).isEqualTo(HostPort.parse("a:9095"));
    }

    @Test
    void dataInTheImagesVolumeIsNotAbandoned() throws Exception {
        Files.createFile(directory.resolve("meta.properties"));
        NodeConfigSources sources = inImage("", "KAFKA_LOG_DIRS=/elsewhere");

        assertThatThrownBy(sources::parse).hasMessageContainingAll("KAFKA_LOG_DIRS", "has no data, but " + directory);
        assertThat(inImage("", "BRAID_LOG_DIRS=/elsewhere").parse().logDirectories())
                .containsExactly(Path.of("/elsewhere"));
    }

    /** Writes the file as releases 0.1.0 and 0.2.0 do. */
    private void createEarlyData() throws IOException {
        CheckedProperties.write(
                directory.resolve("directory.properties"),
                Map.of("version", "1", "directory.id", "AAAAAAAAAAAAAAAAAAAAAg"));
    }

    @ParameterizedTest
    @CsvSource({
        "false, '', true, ''",
        "true, BRAID_CLUSTER_TLS_FROM_LISTENERS=true, true, ''",
        "true, BRAID_SECURITY_INTER_BROKER_PROTOCOL=SSL, true, ''",
        "true, BRAID_CLUSTER_ALLOW_PLAINTEXT=true BRAID_CLUSTER_TLS_FROM_LISTENERS=false BRAID_INTER_BROKER_LISTENER=a:9095, false, peer_listener_open peer_listener_open",
        "false, BRAID_CLUSTER_ALLOW_PLAINTEXT=true BRAID_ADVERTISED_INTER_BROKER_LISTENER=a:9095, false, peer_listener_open peer_listener_open",
        "false, BRAID_CLUSTER_ALLOW_PLAINTEXT=true BRAID_CLUSTER_TLS_FROM_LISTENERS=false BRAID_RAFT_LISTENER=a:9094 BRAID_PROCESS_ROLES=broker BRAID_NODE_ID=3, false, peer_listener_open peer_listener_open"
    })
    void nodesUsePlaintextOnlyIfAcceptedAndWithAWarning(
            boolean earlyData, String variables, boolean secured, String events) throws Exception {
        if (earlyData) {
            createEarlyData();
        }
        NodeConfigSources sources = inImage(
                "listeners=SSL://a:9092 inter.broker.listener.name=SSL controller.listener.names=CONTROLLER"
                        + " listener.security.protocol.map=CONTROLLER:SSL controller.quorum.voters=1@a:9093,2@b:9093",
                variables);

        ConfigValues values = sources.parse().values();

        assertThat(PeerListener.ofBrokers(values).isPresent()).isEqualTo(secured);
        assertThat(PeerListener.ofControllers(values).isPresent()).isEqualTo(secured);
        assertThat(String.join(" ", sources.warnings()).replaceAll("event=(\\w+) reason=\"[^\"]*\"( see=\\S+)?", "$1"))
                .isEqualTo(events);
    }

    @ParameterizedTest
    @CsvSource({
        "advertised.inter.broker.listener=a:9095, cluster.tls.from.listeners=true",
        "cluster.tls.from.listeners=false, cluster.tls.from.listeners=true",
        "cluster.tls.key.file=k cluster.tls.certificate.file=c cluster.tls.authority.file=a, raft.tls.key.file"
    })
    void nodeWithLessSecurityThanKafkasListenersStartsOnlyIfAccepted(String settings, String fix) throws Exception {
        String file = "listeners=SSL://a:9092 inter.broker.listener.name=SSL controller.listener.names=CONTROLLER"
                + " listener.security.protocol.map=CONTROLLER:SSL controller.quorum.voters=1@a:9093,2@b:9093 "
                + settings;
        assertThatThrownBy(() -> inImage(file, "").parse())
                .hasMessageContainingAll(fix, "cluster.allow.plaintext=true");

        Files.createFile(directory.resolve("meta.properties"));

        assertThatThrownBy(() -> inImage(file, "").parse())
                .hasMessageContainingAll(fix, "cluster.allow.plaintext=true");
        assertThat(PeerSecurity.hasGap(inImage(file, "BRAID_CLUSTER_ALLOW_PLAINTEXT=true")
                        .parse()
                        .values()))
                .isFalse();

        createEarlyData();

        assertThatThrownBy(() -> inImage(file, "").parse())
                .hasMessageContainingAll(fix, "cluster.allow.plaintext=true");
    }

    @ParameterizedTest
    @CsvSource({
        "listeners=SASL_SSL://a:9092 inter.broker.listener=a:9095, true",
        "listeners=SASL_SSL://a:9092 inter.broker.listener=a:9095 cluster.allow.plaintext=true, false",
        "listeners=SASL_SSL://a:9092, false",
        "listeners=SASL_SSL://a:9092 controller.quorum.voters=1@a:9093, true",
        "listeners=SASL_SSL://a:9092 controller.quorum.voters=1@a:9093 cluster.tls.key.file=k cluster.tls.certificate.file=c cluster.tls.authority.file=a, true",
        "listeners=PLAINTEXT://a:9092 inter.broker.listener=a:9095, false"
    })
    void securedNodeWithDataStartsWithOpenPeerPortsOnlyIfAccepted(String file, boolean gap) throws Exception {
        Files.createFile(directory.resolve("meta.properties"));
        if (gap) {
            assertThatThrownBy(() -> inImage(file, "").parse())
                    .hasMessageContainingAll("tls.key.file", "cluster.allow.plaintext=true");
        }
        NodeConfig accepted =
                inImage(file, gap ? "BRAID_CLUSTER_ALLOW_PLAINTEXT=true" : "").parse();
        assertThat(PeerSecurity.hasGap(accepted.values())).isFalse();
    }

    @Test
    void nodeWithEarlyDataMustNameItsPeerAddresses() throws Exception {
        createEarlyData();
        Map<String, String> settings = new HashMap<>(Map.of(
                "log.dir", directory.toString(),
                "listeners", "PLAINTEXT://public:9094,CONTROLLER://a:9093",
                "controller.listener.names", "CONTROLLER",
                "controller.quorum.voters", "1@a:9093,2@b:9093"));
        assertThatThrownBy(new NodeConfigSources().settings(settings)::parse)
                .hasMessageContainingAll(
                        "raft.listener",
                        "set it to 127.0.0.1:9094",
                        "inter.broker.listener",
                        "set it to 127.0.0.1:9095",
                        "add the current Raft ports");

        settings.putAll(Map.of(
                "raft.listener", "127.0.0.1:9094",
                "inter.broker.listener", "127.0.0.1:9095",
                "controller.quorum.voters", "1@a:9093:9094,2@b:9093:9094"));
        NodeConfig.Listeners listeners =
                new NodeConfigSources().settings(settings).parse().listeners();

        assertThat(List.of(listeners.raft(), listeners.interBroker(), listeners.interBrokerAdvertised()))
                .map(HostPort::toString)
                .containsExactly("127.0.0.1:9094", "127.0.0.1:9095", "127.0.0.1:9095");
    }

    @Test
    void directoryWhoseNameIncludesTheQuotesIsNotAbandoned() throws Exception {
        Files.createDirectory(directory.resolve("b\""));
        String quoted = "\"" + directory.resolve("a") + "," + directory.resolve("b") + "\"";

        assertThatThrownBy(new NodeConfigSources().settings(Map.of("log.dirs", quoted))::parse)
                .hasMessageContainingAll("log.dirs", "exists as written");
    }

    @Test
    void kafkaVariablesRankBetweenTheFileAndBraidVariables() throws Exception {
        NodeConfigSources sources = inImage(
                "num.partitions=2 broker.rack=file log.dirs=/data",
                "KAFKA_NUM_PARTITIONS=3 KAFKA_CFG_NODE_ID=7 KAFKA_BROKER_RACK=kafka BRAID_BROKER_RACK=braid KAFKA_LOG_DIR=/logs");

        assertThat(sources.texts())
                .isEqualTo(Map.of("num.partitions", "3", "node.id", "7", "broker.rack", "braid", "log.dirs", "/data"));
        assertThat(sources.warnings())
                .containsExactly(
                        "event=variables_unused variables=\"KAFKA_BROKER_RACK KAFKA_LOG_DIR\" see=docs/reference/configuration.md",
                        "event=file_overridden_by_variables keys=\"broker.rack num.partitions\"");
    }

    @Test
    void variablesFollowTheConventionsOfKafkasImages() throws Exception {
        Path password = Files.writeString(directory.resolve("password"), "secret\n");

        assertThat(inImage(
                                "",
                                "KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___256_SASL_JAAS_CONFIG=x KAFKA_SSL_KEYSTORE_FILENAME=a.jks"
                                        + " KAFKA_ADVERTISED_LISTENERS=SASL_SSL://a:1,B://[::1]:2 KAFKA_SSL_KEY_CREDENTIALS="
                                        + password)
                        .texts())
                .containsEntry("listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config", "x")
                .containsEntry("listeners", "SASL_SSL://0.0.0.0:1,B://0.0.0.0:2")
                .containsEntry("ssl.keystore.location", "/etc/kafka/secrets/a.jks")
                .containsEntry("ssl.key.password", "secret");
    }

    @ParameterizedTest
    @CsvSource({
        "KAFKA_PORT, tcp://10.0.0.1:9092",
        "KAFKA_PORT_9092_TCP_ADDR, 10.0.0.1",
        "KAFKA_SSL_SERVICE_HOST, 10.0.0.1",
        "KAFKA_OPTS, -javaagent:/missing.jar",
        "KAFKA_HEAP_OPTS, -Xmx1g",
        "KAFKA_HOME, /opt/kafka",
        "KAFKA_SASL_PASSWORD, secret",
        "KAFKA_SECURITY_PROTOCOL, SASL_SSL",
        "KAFKA_LISTENERS, ''"
    })
    void variableThatIsNotABrokerSettingIsOnlyLogged(String name, String value) throws Exception {
        NodeConfigSources sources = inImage("", name + "=" + value);

        assertThat(sources.parse().values().given())
                .isEqualTo(inImage("", "").parse().values().given());
        assertThat(sources.warnings())
                .containsExactly(
                        "event=variables_unused variables=\"" + name + "\" see=docs/reference/configuration.md");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | KAFKA_AUTHORIZER_CLASS_NAME=my.Authorizer | KAFKA_AUTHORIZER_CLASS_NAME=my.Authorizer: must be",
                "'' | KAFKA_PRINCIPAL_BUILDER_CLASS=my.Builder | KAFKA_PRINCIPAL_BUILDER_CLASS=(hidden)",
                "'' | KAFKA_LISTENER_NAME_A_SSL_KEY_PASWORD=secret | KAFKA_LISTENER_NAME_A_SSL_KEY_PASWORD=(hidden)",
                "'' | " + KAFKA_NODE + "BRAID_SUPER_USER=User:a | BRAID_SUPER_USER=User:a: unknown node key",
                "'' | KAFKA_SSL_KEY_CREDENTIALS=secret | must name a readable file in /etc/kafka/secrets",
                "'' | KAFKA_LISTENERS=SSL://a:1 BRAID_LISTENERS=PLAINTEXT://a:1 | configured in the KAFKA_* variables",
                "listeners=SSL://a:1 | KAFKA_LISTENERS=PLAINTEXT://a:1 | configured in the configuration file",
                "security.inter.broker.protocol=SSL inter.broker.listener=a:1 | '' | inter.broker.listener has neither",
                "'' | " + KAFKA_NODE + "KAFKA_LISTENERS=PLAINTEXT://a:1,CONTROLLER://a:2"
                        + " KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:SASL_PLAINTEXT | controller.listener has neither"
            })
    void securitySettingThatCannotBeHonoredPreventsTheStart(String file, String variables, String message) {
        assertThatThrownBy(() -> inImage(file, variables).parse())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("=secret");
    }

    @Test
    void composeFileForOneKafkaNodeMayGivePort9094ToClients() throws Exception {
        NodeConfig config = inImage(
                        "",
                        KAFKA_NODE + "KAFKA_LISTENERS=SASL_PLAINTEXT://0.0.0.0:9094,CONTROLLER://:9093"
                                + " KAFKA_ADVERTISED_LISTENERS=SASL_PLAINTEXT://a:9094 KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093"
                                + " KAFKA_SECURITY_INTER_BROKER_PROTOCOL=SASL_PLAINTEXT")
                .parse();

        assertThat(config.listeners().clients()).containsExactly(Listener.parse("SASL_PLAINTEXT://0.0.0.0:9094"));
        assertThat(config.quorum().voters()).isEmpty();
        assertThat(config.listeners().interBroker().host()).isEqualTo("127.0.0.1");
    }

    @Test
    void composeFileForZooKeeperStartsASingleNodeWithAWarning() throws Exception {
        NodeConfigSources sources =
                inImage("", "KAFKA_ZOOKEEPER_CONNECT=zk:2181 KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a:9093");

        assertThat(sources.parse().listeners().controller().port()).isZero();
        assertThat(sources.warnings()).anyMatch(warning -> warning.startsWith("event=zookeeper_unused"));
    }

    @Test
    void composeFileForAKafkaClusterGivesTheInterBrokerAddress() throws Exception {
        NodeConfig config = inImage(
                        "",
                        KAFKA_NODE + "KAFKA_LISTENERS=HOST://:9095,INNER://:19092,CONTROLLER://:29093"
                                + " KAFKA_ADVERTISED_LISTENERS=HOST://localhost:9095,INNER://a:19092"
                                + " KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:29093,2@b:29093 KAFKA_INTER_BROKER_LISTENER_NAME=INNER"
                                + " KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=a:29093")
                .parse();

        assertThat(config.listeners().controller()).isEqualTo(HostPort.parse(":29093"));
        assertThat(config.listeners().interBroker()).isEqualTo(HostPort.parse("0.0.0.0:19692"));
        assertThat(config.listeners().interBrokerAdvertised()).isEqualTo(HostPort.parse("a:19692"));
    }

    @Test
    void kafkaListenerWithoutAHostAdvertisesTheMachinesName() throws Exception {
        String host;
        try {
            host = InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException e) {
            host = Assumptions.abort("the machine's name does not resolve");
        }

        NodeConfig config = NodeConfig.parse(
                Map.of("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093", "controller.listener.names", "CONTROLLER"));

        assertThat(config.listeners().advertised())
                .containsExactly(new Listener("PLAINTEXT", new HostPort(host, 9092)));
        assertThat(inImage(
                                "",
                                KAFKA_NODE
                                        + "KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093 KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://:9092")
                        .parse()
                        .listeners()
                        .advertised())
                .isEqualTo(config.listeners().advertised());
    }

    @ParameterizedTest
    @CsvSource({
        "SASL_SSL_SCRAM_SHA_512_SASL_JAAS_CONFIG, sasl_ssl.scram-sha-512.sasl.jaas.config",
        "SASL_SSL_SSL_KEY_PASSWORD, sasl_ssl.ssl.key.password",
        "SASL_SSL_KEY_PASSWORD, sasl.ssl.key.password",
        "SSL_INTERNAL_SSL_KEY_PASSWORD, ssl-internal.ssl.key.password"
    })
    void listenerNameInAVariableNeedsNoEscapes(String variable, String key) throws Exception {
        assertThat(inImage(
                                "",
                                "KAFKA_LISTENERS=SASL://a:1,SASL_SSL://a:2,SSL-INTERNAL://a:3 KAFKA_CFG_LISTENER_NAME_"
                                        + variable + "=x")
                        .texts())
                .containsEntry("listener.name." + key, "x");
    }

    @Test
    void quotesAndTildeMeanWhatTheyMeanInAShell() throws Exception {
        String home = Objects.requireNonNullElse(System.getenv("HOME"), System.getProperty("user.home"));

        assertThat(inImage(
                                "log.dirs=\"~/a,~/b\" ssl.keystore.location='/k.jks' ssl.key.password='p'",
                                "KAFKA_NUM_PARTITIONS=\"3\"")
                        .texts())
                .isEqualTo(Map.of(
                        "log.dirs",
                        home + "/a," + home + "/b",
                        "ssl.keystore.location",
                        "/k.jks",
                        "ssl.key.password",
                        "'p'",
                        "num.partitions",
                        "3"));
    }

    @Test
    void namesLoseTheirQuotesButSecretsKeepThem() throws Exception {
        assertThat(inImage(
                                "sasl.oauthbearer.expected.audience='a,b' listener.name.ssl.ssl.key.password='p'",
                                "KAFKA_BROKER_RACK=\"eu-1\"")
                        .texts())
                .containsEntry("broker.rack", "eu-1")
                .containsEntry("sasl.oauthbearer.expected.audience", "a,b")
                .containsEntry("listener.name.ssl.ssl.key.password", "'p'");
    }

    @Test
    void bitnamisMountedCertificatesAreUsed() throws Exception {
        Path certificates = Files.createDirectories(directory.resolve("certs"));
        Path keys = Files.createFile(certificates.resolve("kafka.keystore.jks"));

        NodeConfigSources sources = inImage(
                "",
                "KAFKA_CFG_LISTENERS=SSL://a:1,SASL_SSL://a:2 KAFKA_CERTIFICATE_PASSWORD=p KAFKA_MOUNTED_CONF_DIR="
                        + directory);

        assertThat(sources.texts())
                .containsEntry("ssl.keystore.location", keys.toString())
                .containsEntry("ssl.truststore.password", "p")
                .containsEntry("listener.name.ssl.ssl.client.auth", "required")
                .doesNotContainKeys("listener.name.sasl_ssl.ssl.client.auth", "ssl.client.auth");
        assertThat(sources.warnings()).isEmpty();
    }

    @Test
    void jaasFileSuppliesTheSecretThatBrokersShare() throws Exception {
        NodeConfig config = withJaasFile(
                        "KafkaServer { org.apache.kafka.common.security.scram.ScramLoginModule required username=\"u\" password=\"p\"; };",
                        Map.of(
                                "listeners", "SASL_PLAINTEXT://a:9092,CONTROLLER://a:9093",
                                "controller.listener.names", "CONTROLLER",
                                "controller.quorum.voters", "1@a:9093,2@b:9093",
                                "security.inter.broker.protocol", "SASL_PLAINTEXT",
                                "sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512"))
                .parse();

        assertThat(PeerListener.ofBrokers(config.values()).flatMap(PeerListener::secret))
                .contains(new Password("u\0p"));
        assertThat(PeerListener.ofControllers(config.values())).isEmpty();
    }

    private NodeConfigSources withJaasFile(String text, Map<String, String> settings) throws IOException {
        Properties system = new Properties();
        system.setProperty(
                JaasFile.PROPERTY,
                Files.writeString(directory.resolve("jaas.conf"), text).toString());
        return new NodeConfigSources().settings(settings).systemProperties(system);
    }

    @Test
    void jaasFileHasKafkasPrecedence() throws Exception {
        NodeConfig config = withJaasFile(
                        "KafkaServer { org.apache.kafka.common.security.scram.ScramLoginModule required user_x=\"x\";\n"
                                + PLAIN_MODULE + "user_all=\"a\\\"b\\\\c;\"; };\n"
                                + "b.KafkaServer { " + PLAIN_MODULE + "user_b=\"b\"; };",
                        Map.of(
                                "listeners", "A://h:1,B://h:2,C://h:3",
                                "listener.security.protocol.map", "A:SASL_PLAINTEXT,B:SASL_PLAINTEXT,C:SASL_PLAINTEXT",
                                "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256",
                                "listener.name.c.plain.sasl.jaas.config", PLAIN_MODULE + "user_c=\"c\";"))
                .parse();

        assertThat(config.listeners().clients().stream().map(listener -> plainOptions(config, listener)))
                .containsExactly(Map.of("user_all", "a\"b\\c;"), Map.of("user_b", "b"), Map.of("user_c", "c"));
    }

    private static Map<String, Object> plainOptions(NodeConfig config, Listener listener) {
        Password text =
                new Password(ListenerConfig.of(config.values(), listener).get(SaslKeys.JAAS, "PLAIN"));
        return Map.copyOf(JaasContext.loadServerContext(
                        new ListenerName(listener.name()), "PLAIN", Map.of("plain.sasl.jaas.config", text))
                .configurationEntries()
                .get(0)
                .getOptions());
    }

    @Test
    void invalidJaasFilePreventsTheStartOnlyIfAListenerNeedsIt() throws Exception {
        String invalid = "KafkaServer {\n" + PLAIN_MODULE + "user_a \"secret\"; };";
        NodeConfigSources open = withJaasFile(invalid, Map.of());
        NodeConfigSources sasl =
                withJaasFile(invalid, Map.of("listeners", "SASL_PLAINTEXT://h:1", "sasl.enabled.mechanisms", "PLAIN"));

        open.parse();

        assertThat(open.warnings()).singleElement().asString().startsWith("event=jaas_file_unused");
        assertThatThrownBy(sasl::parse).hasMessageEndingWith("the JAAS file is invalid in line 2");
    }
}
