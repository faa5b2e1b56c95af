package io.braid.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.ConfigSource;
import io.braid.controller.ConfigChange.Kind;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests prefix rules through Kafka's config APIs. */
class PrefixRulesHandlerTest {

    private final Fixture cluster = new Fixture();

    @Test
    void topicInheritsFromLongestPrefixAndReportsSource() {
        cluster.create("devices.eu.1", 1, Map.of("max.message.bytes", "1000"));
        set("devices.*", "retention.ms", "1", "segment.ms", "2", "max.message.bytes", "3");
        set("devices.eu.*", "retention.ms", "4");

        DescribeConfigsResult topic = describe("devices.eu.1");
        assertThat(entry(topic, "retention.ms").value()).isEqualTo("4");
        assertThat(entry(topic, "retention.ms").configSource()).isEqualTo(ConfigSource.DYNAMIC_DEFAULT_BROKER.id());
        assertThat(entry(topic, "retention.ms").synonyms())
                .extracting(synonym -> synonym.name() + "=" + synonym.value())
                .startsWith("devices.eu.*:retention.ms=4", "devices.*:retention.ms=1", "log.retention.ms=604800000");
        assertThat(entry(topic, "segment.ms").value()).isEqualTo("2");
        assertThat(entry(topic, "max.message.bytes").value()).isEqualTo("1000");
        assertThat(entry(topic, "max.message.bytes").configSource()).isEqualTo(ConfigSource.TOPIC.id());
        assertThat(topic.configs()).noneMatch(entry -> entry.name().equals("num.partitions"));
    }

    @Test
    void ruleIsDescribedLikeTopic() {
        set("devices.*", "retention.ms", "1", "num.partitions", "7");
        set("devices.eu.*", "segment.ms", "2");

        DescribeConfigsResult rule = describe("devices.eu.*");
        assertThat(entry(rule, "segment.ms").configSource()).isEqualTo(ConfigSource.TOPIC.id());
        assertThat(entry(rule, "retention.ms").synonyms().get(0).name()).isEqualTo("devices.*:retention.ms");
        assertThat(entry(rule, "num.partitions").value()).isEqualTo("7");
        assertThat(entry(rule, "auto.create.topics.enable").value()).isEqualTo("true");

        assertThat(listed((byte) 102)).containsExactlyInAnyOrder("devices.*", "devices.eu.*");
        cluster.create("other", 1);
        assertThat(listed(ConfigResource.Type.TOPIC.id()))
                .containsExactlyInAnyOrder("devices.*", "devices.eu.*", "other");
        alter(
                "devices.*",
                new AlterableConfig().setConfigOperation(Kind.DELETE.id()).setName("retention.ms"));
        alter(
                "devices.*",
                new AlterableConfig().setConfigOperation(Kind.DELETE.id()).setName("num.partitions"));
        assertThat(listed((byte) 102)).containsExactly("devices.eu.*");
    }

    @Test
    void invalidRulesAreRejected() {
        assertThat(rejection("*", "retention.ms", "1")).contains("needs a prefix");
        assertThat(rejection("a b*", "retention.ms", "1")).contains("Invalid topic prefix a b");
        assertThat(rejection("a*b*", "retention.ms", "1")).contains("Invalid topic prefix a*b");
        assertThat(rejection("a*", "retention.ms", "soon")).contains("must be an integer");
        assertThat(rejection("a*", "num.partition", "1")).contains("did you mean num.partitions?");
        assertThat(rejection("a*", "min.compaction.lag.ms", "9223372036854775807"))
                .isEmpty();
        assertThat(rejection("ab*", "max.compaction.lag.ms", "5")).contains("must be at most max.compaction.lag.ms");
        assertThat(cluster.image().prefixRules().of("ab")).hasSize(1);
    }

    @Test
    void topicsAreCreatedWithSettingsOfTheirRules() {
        set("logs.*", "num.partitions", "6", "cleanup.policy", "compact");

        CreatableTopicResult created = create("logs.a");
        assertThat(created.numPartitions()).isEqualTo(6);
        assertThat(created.configs())
                .filteredOn(config -> config.name().equals("cleanup.policy"))
                .extracting(CreatableTopicConfigs::value)
                .containsExactly("compact");
        assertThat(poolOf("logs.a")).as("the pool of compacted topics").isEqualTo(1);
        assertThat(cluster.topic("logs.a").configs()).isEmpty();
        create("other");
        assertThat(poolOf("other")).isZero();
    }

    @Test
    void ruleEnablesAutoCreation() {
        cluster.config = Map.of("auto.create.topics.enable", "false");
        set("open.*", "auto.create.topics.enable", "true", "num.partitions", "3");
        set("open.not.*", "auto.create.topics.enable", "false");

        assertThat(requestMetadata("open.a")).isEqualTo(Errors.NONE);
        assertThat(cluster.topic("open.a").partitionCount()).isEqualTo(3);
        assertThat(requestMetadata("open.not.a")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(requestMetadata("other")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    // ---- helpers

    private int poolOf(String topic) {
        return cluster.topic(topic).placements().last().poolId();
    }

    private void set(String rule, String... settings) {
        AlterableConfig[] changes = new AlterableConfig[settings.length / 2];
        for (int i = 0; i < changes.length; i++) {
            changes[i] = new AlterableConfig().setName(settings[2 * i]).setValue(settings[2 * i + 1]);
        }
        assertThat(alter(rule, changes).errorMessage()).isNull();
    }

    private String rejection(String rule, String key, String value) {
        String message =
                alter(rule, new AlterableConfig().setName(key).setValue(value)).errorMessage();
        return message == null ? "" : message;
    }

    private AlterConfigsResourceResponse alter(String rule, AlterableConfig... changes) {
        AlterConfigsResource resource = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(rule);
        for (AlterableConfig change : changes) {
            resource.configs().add(change);
        }
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        IncrementalAlterConfigsResponseData response = cluster.send(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, request);
        return response.responses().get(0);
    }

    private DescribeConfigsResult describe(String name) {
        DescribeConfigsResponseData response = cluster.send(
                ApiKeys.DESCRIBE_CONFIGS,
                4,
                new DescribeConfigsRequestData()
                        .setIncludeSynonyms(true)
                        .setResources(List.of(new DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.TOPIC.id())
                                .setResourceName(name)
                                .setConfigurationKeys(null))));
        assertThat(response.results().get(0).errorMessage()).isNull();
        return response.results().get(0);
    }

    private static DescribeConfigsResourceResult entry(DescribeConfigsResult result, String key) {
        return result.configs().stream()
                .filter(entry -> entry.name().equals(key))
                .findFirst()
                .orElseThrow();
    }

    private List<String> listed(byte type) {
        ListConfigResourcesResponseData response = cluster.send(
                ApiKeys.LIST_CONFIG_RESOURCES, 1, new ListConfigResourcesRequestData().setResourceTypes(List.of(type)));
        assertThat(response.errorCode()).isZero();
        return response.configResources().stream()
                .map(ListConfigResourcesResponseData.ConfigResource::resourceName)
                .toList();
    }

    private CreatableTopicResult create(String name) {
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics()
                .add(new CreatableTopic().setName(name).setNumPartitions(-1).setReplicationFactor((short) -1));
        CreateTopicsResponseData response = cluster.send(ApiKeys.CREATE_TOPICS, 7, request);
        assertThat(response.topics().find(name).errorMessage()).isNull();
        return response.topics().find(name);
    }

    private Errors requestMetadata(String name) {
        MetadataResponseData response = cluster.send(
                ApiKeys.METADATA,
                12,
                new MetadataRequestData()
                        .setAllowAutoTopicCreation(true)
                        .setTopics(List.of(new MetadataRequestTopic().setName(name))));
        ClusterImage image = cluster.image();
        Errors error = Errors.forCode(response.topics().find(name).errorCode());
        assertThat(image.topic(name).isPresent()).isEqualTo(error == Errors.NONE);
        return error;
    }
}
