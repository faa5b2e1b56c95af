package io.braid.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ListEdit;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicConfigsTest {

    private static TopicConfigs of(Map<String, String> node) throws ConfigException {
        return new TopicConfigs(NodeKeys.TABLE.parse(node));
    }

    private static List<ConfigProblem> check(TopicConfigs topics, Map<String, String> own, DynamicConfigs dynamic) {
        return topics.check(own, own, dynamic);
    }

    private static ConfigEntry find(List<ConfigEntry> entries, String name) {
        return entries.stream().filter(e -> e.name().equals(name)).findFirst().orElseThrow();
    }

    @Test
    void internalTopicsRejectAKeyIndex() {
        assertThat(TopicConfigs.checkKeyIndex(Map.of("key.index", "true"), true)
                        .orElseThrow()
                        .message())
                .contains("key.index", "internal topic");
        assertThat(TopicConfigs.checkKeyIndex(Map.of("key.index", "false"), true))
                .isEmpty();
        assertThat(TopicConfigs.checkKeyIndex(Map.of("key.index", "true"), false))
                .isEmpty();
    }

    @Test
    void everyKafkaTopicKeyIsKnown() throws IllegalAccessException {
        TreeSet<String> missing = new TreeSet<>();
        for (var field : TopicConfig.class.getFields()) {
            if (field.getName().endsWith("_CONFIG") && !field.isAnnotationPresent(Deprecated.class)) {
                missing.add((String) field.get(null));
            }
        }
        TopicKeys.TABLE.keys().forEach(key -> missing.remove(key.name()));

        assertThat(missing).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            value = {
                "cleanup.policy          | compact,delete | -",
                "cleanup.policy          | ''             | -",
                "cleanup.policy          | compact,compact | -",
                "retention.bytes         | -5             | -",
                "follower.replication.throttled.replicas | '0:1, 1:2' | -",
                "follower.replication.throttled.replicas | *          | -",
                "follower.replication.throttled.replicas | 0          | 'must be a list of partition:broker, or *'",
                "cleanup.policy          | shred          | must be a list of delete, compact",
                "retention.ms            | -1             | -",
                "retention.ms            | abc            | must be an integer of at least -1 (ms)",
                "retention.ms            | -2             | must be an integer of at least -1 (ms)",
                "max.message.bytes       | 2147483647     | -",
                "max.message.bytes       | 2147483648     | must be an integer from 0 to 2147483647 (bytes)",
                "message.timestamp.type  | LogAppendTime  | -",
                "message.timestamp.type  | logappendtime  | 'must be one of CreateTime, LogAppendTime'",
                "segment.bytes           | 1048576        | -",
                "segment.bytes           | 1000           | 'must be an integer from 1048576 to 2147483647"
                        + " (bytes)'",
                "min.insync.replicas     | 0              | must be an integer from 1 to 32767",
                "compression.gzip.level  | 0              | 'must be an integer from 1 to 9, or -1'",
                "unclean.leader.election.enable | false   | -",
                "unclean.leader.election.enable | true    | -",
                "remote.storage.enable   | true           | -",
                "no.such.config          | 1              | unknown topic key",
                "qzxj                    | 1              | unknown topic key",
                "retention.m             | 1              | unknown topic key; did you mean retention.ms?",
            })
    void eachValueIsAcceptedOrRejectedWithAReason(String key, String value, String problem) throws ConfigException {
        assertThat(of(Map.of()).check(key, value).map(ConfigProblem::reason).orElse(null))
                .isEqualTo(problem);
    }

    @Test
    void sourceWithHighestPrecedenceSuppliesTheValue() throws ConfigException {
        TopicConfigs configs = of(Map.of("log.retention.ms", "4"));
        DynamicConfigs both = new DynamicConfigs(Map.of("log.retention.ms", "2"), Map.of("log.retention.ms", "3"));
        DynamicConfigs all = new DynamicConfigs(Map.of(), Map.of("log.retention.ms", "3"));

        record Case(ConfigSource source, String value, ConfigEntry entry) {}
        for (Case c : List.of(
                new Case(
                        ConfigSource.TOPIC,
                        "1",
                        find(configs.describe(Map.of("retention.ms", "1"), List.of(), both), "retention.ms")),
                new Case(
                        ConfigSource.DYNAMIC_BROKER,
                        "2",
                        find(configs.describe(Map.of(), List.of(), both), "retention.ms")),
                new Case(
                        ConfigSource.DYNAMIC_DEFAULT_BROKER,
                        "3",
                        find(configs.describe(Map.of(), List.of(), all), "retention.ms")),
                new Case(
                        ConfigSource.STATIC_BROKER,
                        "4",
                        find(configs.describe(Map.of(), List.of(), DynamicConfigs.NONE), "retention.ms")),
                new Case(
                        ConfigSource.DEFAULT,
                        "604800000",
                        find(of(Map.of()).describe(Map.of(), List.of(), DynamicConfigs.NONE), "retention.ms")))) {
            assertThat(c.entry().source()).isEqualTo(c.source());
            assertThat(c.entry().value()).isEqualTo(c.value());
            assertThat(c.entry().isDefault()).isEqualTo(c.source() == ConfigSource.DEFAULT);
            assertThat(c.entry().readOnly()).isFalse();
        }
        assertThat(find(configs.describe(Map.of("retention.ms", "1"), List.of(), both), "retention.ms")
                        .synonyms())
                .extracting(ConfigEntry.Synonym::value)
                .containsExactly("1", "2", "3", "4", "604800000");
    }

    @Test
    void describedValuesAreNormalized() throws ConfigException {
        Map<String, String> written = Map.of(
                "retention.ms", " 070000 ",
                "preallocate", "TRUE",
                "segment.jitter.ms", "+5",
                "cleanup.policy", "compact, delete,compact",
                "message.timestamp.type", " LogAppendTime");

        List<ConfigEntry> entries = of(Map.of()).describe(written, List.of(), DynamicConfigs.NONE);

        assertThat(find(entries, "retention.ms").value()).isEqualTo("70000");
        assertThat(find(entries, "preallocate").value()).isEqualTo("true");
        assertThat(find(entries, "segment.jitter.ms").value()).isEqualTo("5");
        assertThat(find(entries, "cleanup.policy").value()).isEqualTo("compact,delete");
        assertThat(find(entries, "message.timestamp.type").value()).isEqualTo("LogAppendTime");
    }

    @ParameterizedTest
    @CsvSource({
        "preallocate, log.preallocate",
        "flush.messages, log.flush.interval.messages",
        "unclean.leader.election.enable, ''",
        "segment.jitter.ms, ''",
        "leader.replication.throttled.replicas, ''",
    })
    void synonymsAreTheBrokerKeysThatSupplyTheDefault(String topicKey, String brokerKey) throws ConfigException {
        assertThat(find(of(Map.of()).describe(Map.of(), List.of(), DynamicConfigs.NONE), topicKey).synonyms().stream()
                        .map(ConfigEntry.Synonym::name))
                .containsExactlyElementsOf(brokerKey.isEmpty() ? List.of() : List.of(brokerKey));
    }

    @Test
    void minCompactionLagMustNotExceedMaxFromAnySource() throws ConfigException {
        DynamicConfigs brokers = new DynamicConfigs(Map.of(), Map.of("log.cleaner.max.compaction.lag.ms", "5"));
        TopicConfigs topics = of(Map.of());

        assertThat(check(
                        topics,
                        Map.of("min.compaction.lag.ms", "10", "max.compaction.lag.ms", "10"),
                        DynamicConfigs.NONE))
                .isEmpty();
        assertThat(check(
                        topics,
                        Map.of("min.compaction.lag.ms", "10", "max.compaction.lag.ms", "5"),
                        DynamicConfigs.NONE))
                .extracting(ConfigProblem::message)
                .containsExactly("min.compaction.lag.ms=10: must be at most max.compaction.lag.ms, which is 5");
        assertThat(check(topics, Map.of("min.compaction.lag.ms", "10"), brokers))
                .hasSize(1);
        assertThatThrownBy(() -> NodeConfig.parse(
                        Map.of("log.cleaner.min.compaction.lag.ms", "10", "log.cleaner.max.compaction.lag.ms", "5")))
                .hasMessageContaining("must be at most log.cleaner.max.compaction.lag.ms, which is 5");
    }

    @Test
    void dataPathUsesTheEffectiveSettings() throws ConfigException {
        TopicSettings settings = of(Map.of("message.max.bytes", "5000"))
                .settings(
                        Map.of("cleanup.policy", "compact", "message.timestamp.type", "LogAppendTime"),
                        DynamicConfigs.NONE);

        assertThat(settings.compact()).isTrue();
        assertThat(settings.delete()).isFalse();
        assertThat(settings.logAppendTime()).isTrue();
        assertThat(settings.maxMessageBytes()).isEqualTo(5000);
        assertThat(settings.retentionBytes()).isEqualTo(-1);
    }

    @ParameterizedTest
    @CsvSource({
        "delete, compact, 'delete,compact', delete",
        "'', compact, compact, ''",
        "'delete, compact', compact, 'delete,compact', delete",
    })
    void listsAreEditedByElement(String current, String edit, String appended, String subtracted) {
        assertThat(ListEdit.append(current, edit)).isEqualTo(appended);
        assertThat(ListEdit.subtract(current, edit)).isEqualTo(subtracted);
    }

    @Test
    void staticBrokerKeysCannotBeAltered() throws ConfigException {
        BrokerConfigs broker = new BrokerConfigs(NodeKeys.TABLE.parse(Map.of("num.partitions", "3")));

        assertThat(broker.checkAlter("log.cleaner.min.compaction.lag.ms", "1")).isEmpty();
        assertThat(broker.checkAlter("log.cleaner.threads", "2")).isEmpty();
        assertThat(broker.checkAlter("log.cleaner.min.compaction.lag.ms", "x")).isPresent();
        assertThat(broker.checkAlter("num.partitions", "1"))
                .get()
                .satisfies(p -> assertThat(p.reason()).contains("cannot be updated dynamically"));
        assertThat(broker.checkAlter("log.retention.hours", "1"))
                .get()
                .satisfies(p -> assertThat(p.reason()).contains("set log.retention.ms"));
        assertThat(broker.checkAlter("plugin.from.elsewhere", "1")).isEmpty();
        assertThat(broker.checkAlter("create.topic.policy.class.name", "x"))
                .get()
                .satisfies(p -> assertThat(p.reason()).contains("policies are not supported"));
        assertThat(broker.checkAlter("super.users", "User:me"))
                .get()
                .satisfies(p -> assertThat(p.reason()).contains("cannot be updated dynamically"));
        assertThat(find(broker.describe(DynamicConfigs.NONE), "num.partitions")).satisfies(entry -> {
            assertThat(entry.readOnly()).isTrue();
            assertThat(entry.source()).isEqualTo(ConfigSource.STATIC_BROKER);
            assertThat(entry.value()).isEqualTo("3");
        });
        assertThat(broker.describeClusterDefaults(Map.of("log.cleaner.min.compaction.lag.ms", "2")))
                .singleElement()
                .satisfies(entry -> assertThat(entry.value()).isEqualTo("2"));
    }

    @Test
    void unknownBrokerKeysAreDescribedAsSensitive() throws ConfigException {
        BrokerConfigs broker = new BrokerConfigs(NodeKeys.TABLE.parse(Map.of()));
        DynamicConfigs dynamic = new DynamicConfigs(Map.of("plugin.password", "p"), Map.of("plugin.user", "u"));

        assertThat(find(broker.describe(dynamic), "plugin.password")).satisfies(entry -> {
            assertThat(entry.isSensitive()).isTrue();
            assertThat(entry.source()).isEqualTo(ConfigSource.DYNAMIC_BROKER);
        });
        assertThat(find(broker.describe(dynamic), "plugin.user").source())
                .isEqualTo(ConfigSource.DYNAMIC_DEFAULT_BROKER);
        assertThat(broker.describeClusterDefaults(dynamic.cluster()))
                .extracting(ConfigEntry::name)
                .containsExactly("plugin.user");
    }

    @Test
    void brokerKeysAreAlsoDescribedUnderTheirAliases() throws ConfigException {
        BrokerConfigs broker = new BrokerConfigs(NodeKeys.TABLE.parse(Map.of("broker.id", "7", "log.dir", "/d")));

        List<ConfigEntry> entries = broker.describe(DynamicConfigs.NONE);
        for (String name : List.of("broker.id", "node.id")) {
            assertThat(find(entries, name).value()).isEqualTo("7");
            assertThat(find(entries, name).source()).isEqualTo(ConfigSource.STATIC_BROKER);
        }
        assertThat(find(entries, "log.dirs").value()).isEqualTo("/d");
        assertThat(find(entries, "log.retention.hours").value()).isEqualTo("168");
        DynamicConfigs dynamic = new DynamicConfigs(Map.of(), Map.of("log.retention.ms", "90000"));
        assertThat(find(broker.describe(dynamic), "log.retention.hours").value())
                .as("not an integer in this unit")
                .isEmpty();
    }

    @Test
    void groupKeysAreRangeChecked() throws ConfigException {
        GroupConfigs groups =
                new GroupConfigs(NodeKeys.TABLE.parse(Map.of("group.consumer.max.assignment.interval.ms", "2000")));

        assertThat(groups.check("consumer.session.timeout.ms", "50000")).isEmpty();
        assertThat(groups.check("consumer.session.timeout.ms", "5")).isPresent();
        assertThat(groups.check("share.auto.offset.reset", "by_duration:PT1H")).isEmpty();
        assertThat(groups.check("share.auto.offset.reset", "by_duration:x")).isPresent();
        assertThat(groups.check("consumer.assignment.interval.ms", "2000")).isEmpty();
        assertThat(groups.check("consumer.assignment.interval.ms", "2001")
                        .orElseThrow()
                        .message())
                .contains("group.consumer.max.assignment.interval.ms");
        assertThat(groups.check("share.delivery.count.limit", "4")).isEmpty();
        DynamicConfigs dynamic = new DynamicConfigs(Map.of(), Map.of("group.consumer.assignment.interval.ms", "500"));
        List<ConfigEntry> entries = groups.describe(Map.of("consumer.session.timeout.ms", "50000"), Map.of(), dynamic);
        assertThat(find(entries, "consumer.session.timeout.ms").source()).isEqualTo(ConfigSource.GROUP);
        assertThat(find(entries, "consumer.assignment.interval.ms").value()).isEqualTo("500");
    }
}
