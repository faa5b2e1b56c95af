package io.braid.broker.fuzz;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.telemetry.ClientTelemetry;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.ShareExtensions;
import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;

/**
 * Chooses plausible values for request fields by their names. All requests of a case refer to the same topic, group and transactional id, and use
 * the member ids, producer ids and epochs of earlier responses. Owned by the fuzzing thread.
 */
final class FieldValues {
    private static final Set<String> USUALLY_ABSENT = Set.of(
            "group_instance_id",
            "instance_id",
            "subscribed_topic_regex",
            "server_assignor",
            "transactional_id_pattern",
            "cluster_id",
            "cursor",
            "forgotten_topics_data",
            "states_filter",
            "types_filter",
            "state_filters",
            "producer_id_filters",
            "configuration_keys");

    private final Choices choices;
    private final Resources resources;
    private final String topic;
    private final String group;
    private final String transactionalId;
    private final int partition;
    private final boolean transactional;
    private ApiKeys api = ApiKeys.METADATA;
    private int topicsNamed;
    private long lastEpoch;
    private int shareRequests;
    private ConfigResource.Type resourceType = ConfigResource.Type.TOPIC;
    private ConfigKey<?> configKey = Settings.TOPIC.get(0);
    private String entityType = "user";

    FieldValues(Choices choices, Resources resources, boolean transactional) {
        this.choices = choices;
        this.resources = resources;
        this.transactional = transactional;
        topic = choices.pick(Resources.TOPICS);
        group = User.PREFIX + "group" + choices.below(40);
        transactionalId = User.PREFIX + "txn" + choices.below(10);
        partition = choices.oneIn(3) ? choices.below(3) : 0;
    }

    void nextRequest(ApiKeys next) {
        api = next;
        topicsNamed = 0;
        resourceType = ConfigResource.Type.TOPIC;
    }

    /** Remembers a response field that later requests have to repeat. */
    void onResponseField(String name, Object value) {
        if (value == null || (value instanceof Number number && number.longValue() < 0) || value.equals("")) {
            return;
        }
        switch (name) {
            case "member_id", "session_id", "hmac", "subscription_id" ->
                resources.reported(group).put(name, value);
            case "generation_id", "member_epoch" -> resources.reported(group).put("epoch", value);
            case "producer_id", "producer_epoch" -> {
                if (api == ApiKeys.INIT_PRODUCER_ID || api == ApiKeys.END_TXN) {
                    resources.reported(transactionalId).put(name, value);
                }
            }
            case "first_offset" -> resources.reported(group).put("acquired", value);
            case "base_offset" -> resources.reported(topic + partition).put("offset", value);
            default -> {}
        }
    }

    /** Decides whether a plausible request leaves this field null or empty. */
    boolean isAbsent(String name, boolean nullable) {
        if (api == ApiKeys.STREAMS_GROUP_HEARTBEAT) {
            return switch (name) {
                case "topology" -> lastEpoch != 0;
                case "source_topic_regex",
                        "copartition_groups",
                        "repartition_source_topics",
                        "topic_configs",
                        "instance_id" -> !choices.oneIn(6);
                case "active_tasks", "standby_tasks", "warmup_tasks" -> false;
                default -> nullable && choices.oneIn(2);
            };
        }
        if (name.equals("transactional_id") && nullable) {
            return !transactional;
        }
        if (name.equals("assignments") && api != ApiKeys.SYNC_GROUP) {
            return !choices.oneIn(8);
        }
        return USUALLY_ABSENT.contains(name)
                ? !choices.oneIn(4)
                : nullable && !name.equals("records") && choices.oneIn(6);
    }

    /** Decides whether a plausible request has an empty array, as the heartbeat of a joining member does. */
    boolean isEmpty(String name) {
        if (api == ApiKeys.SHARE_FETCH && name.equals("acknowledgement_batches")) {
            return lastEpoch == 0 || choices.oneIn(2);
        }
        if (api == ApiKeys.STREAMS_GROUP_HEARTBEAT) {
            return name.equals("warmup_tasks") || (name.endsWith("_tasks") && (lastEpoch == 0 || choices.oneIn(2)));
        }
        return api == ApiKeys.CONSUMER_GROUP_HEARTBEAT && name.equals("topic_partitions") && lastEpoch == 0;
    }

    boolean isTransactional() {
        return transactional;
    }

    boolean bool(String name) {
        return switch (name) {
            case "validate_only",
                    "enable2_pc",
                    "keep_prepared_txn",
                    "verify_only",
                    "is_renew_ack",
                    "remove",
                    "shutdown_application" -> choices.oneIn(6);
            default -> choices.oneIn(2);
        };
    }

    long number(String name) {
        return switch (name) {
            case "partition", "partition_index", "index", "partitions", "partition_indexes" -> partition;
            case "num_partitions", "count" -> choices.size(30);
            case "replication_factor", "acks" -> choices.pick(-1, 1);
            case "generation_id", "member_epoch", "generation_id_or_member_epoch" -> epoch();
            case "producer_id", "producer_epoch" ->
                api == ApiKeys.INIT_PRODUCER_ID && !choices.oneIn(4) ? -1 : reported(transactionalId, name, -1);
            case "session_id" -> choices.oneIn(2) ? 0 : reported(group, name, 0);
            case "subscription_id" -> reported(group, name, 0);
            case "compression_type" -> choices.oneIn(3) ? choices.below(6) : 0;
            case "share_session_epoch" -> shareSessionEpoch();
            case "max_records" -> choices.pick(1, 3, 500);
            case "first_offset", "last_offset" -> reported(group, "acquired", 0);
            case "acknowledge_types" -> choices.oneIn(6) ? ShareExtensions.RETURN : choices.below(5);
            case "session_epoch" -> choices.between(-1, 1);
            case "session_timeout_ms", "transaction_timeout_ms", "timeout_ms" -> choices.pick(1000, 5000);
            case "rebalance_timeout_ms", "max_wait_ms", "max_ms" -> choices.between(1, 20);
            case "max_bytes", "partition_max_bytes", "response_partition_limit" ->
                choices.pick(1, 500, 1 << 20, 1 << 20);
            case "replica_id",
                    "replica_epoch",
                    "current_leader_epoch",
                    "last_fetched_epoch",
                    "retention_time_ms",
                    "duration_filter" -> -1;
            case "fetch_offset", "offset", "committed_offset", "start_offset" ->
                choices.pick(0L, reported(topic + partition, "offset", 0));
            case "timestamp" -> choices.between(-6, 1);
            case "broker_id", "broker_ids", "replicas", "node_id", "endpoint_type" -> FuzzedNode.ID;
            case "resource_type", "resource_type_filter", "resource_types" -> resourceType();
            case "resource_pattern_type", "pattern_type_filter" -> choices.between(3, 4);
            case "operation" -> choices.between(2, 12);
            case "permission_type" -> choices.between(2, 3);
            case "config_operation" -> choices.pick(0, 0, 0, 1, 2, 3);
            case "mechanism", "upgrade_type" -> choices.between(1, 2);
            case "iterations" -> 4096;
            case "max_version_level" -> choices.below(12);
            case "value" -> choices.size(1 << 30);
            default -> choices.below(2);
        };
    }

    private long shareSessionEpoch() {
        if (choices.oneIn(4)) {
            lastEpoch = choices.oneIn(4) ? -1 : ShareExtensions.SESSIONLESS_EPOCH;
        } else {
            lastEpoch = shareRequests++;
        }
        return lastEpoch;
    }

    private long epoch() {
        lastEpoch = choices.oneIn(5) ? choices.between(-2, 0) : reported(group, "epoch", 0);
        return lastEpoch;
    }

    private long reported(String owner, String name, long otherwise) {
        return ((Number) resources.reported(owner).getOrDefault(name, otherwise)).longValue();
    }

    private long resourceType() {
        if (api.name.contains("Acls")) {
            return choices.between(2, 7);
        }
        resourceType =
                ConfigResource.Type.forId(choices.pick(2, 2, 2, 4, 8, 16, 32).byteValue());
        return resourceType.id();
    }

    /** Returns a string for the field {@code name} of an element of the array {@code parent}. */
    String string(String parent, String name) {
        return switch (name.equals("name") || name.equals("value") || name.equals("key") ? parent + "." + name : name) {
            case "group_id", "groups", "groups_names", "group_ids", "coordinator_keys", ".key" -> group;
            case "transactional_id", "transactional_ids" -> transactionalId;
            case "member_id" -> memberId();
            case "group_instance_id", "instance_id", "rack_id", "client_software_name", "client_software_version" ->
                "i" + choices.below(3);
            case "subtopology_id", "process_id" -> Integer.toString(choices.below(2));
            case "state_changelog_topics.name", "repartition_source_topics.name", "repartition_sink_topics" ->
                Safeguards.SPARE_PREFIX + choices.below(5);
            case "protocol_type" -> "consumer";
            case "protocols.name", "protocol_name" -> "range";
            case "server_assignor" -> choices.pick("uniform", "range");
            case "subscribed_topic_regex", "transactional_id_pattern" ->
                choices.pick("fuzz.*", "fuzz\\.t\\.(plain|c.+)", "");
            case "states_filter", "types_filter", "state_filters" ->
                choices.pick("Stable", "Empty", "classic", "consumer", "streams", "share", "Ongoing");
            case "resource_name", "resource_name_filter" -> resourceName();
            case "configs.name", "configuration_keys" -> configName();
            case "configs.value" -> Settings.value(choices, configKey);
            case "principal", "principal_filter" -> "User:" + someone();
            case "principal_type", "owner_principal_type" -> "User";
            case "principal_name", "owner_principal_name" -> User.TENANT.login();
            case "host", "host_filter" -> choices.pick("*", "127.0.0.2", "127.0.0.0/8");
            case "users.name", "deletions.name", "upsertions.name" -> someone();
            case "entity_type" -> nextEntityType();
            case "entity_name", "match" -> entityType.equals("ip") ? Safeguards.UNUSED_ADDRESS : someone();
            case "ops.key" ->
                choices.pick(
                        "producer_byte_rate",
                        "consumer_byte_rate",
                        "request_percentage",
                        "controller_mutation_rate",
                        "connection_creation_rate",
                        "topics",
                        "partitions",
                        "stored_bytes");
            case "feature" -> choices.pick("metadata.version", "transaction.version");
            case "mechanism" -> choices.pick("PLAIN", "SCRAM-SHA-256");
            case "prefix", "after" -> choices.pick("", User.PREFIX, Safeguards.SPARE_PREFIX, topic);
            case "spare_prefix" -> Safeguards.SPARE_PREFIX;
            case "separator" -> choices.pick("", ".");
            default -> topic();
        };
    }

    private String memberId() {
        if (api == ApiKeys.SHARE_FETCH || api == ApiKeys.SHARE_ACKNOWLEDGE) {
            return choices.oneIn(12) ? "other" : "worker";
        }
        String fresh = api == ApiKeys.SHARE_GROUP_HEARTBEAT
                        || api == ApiKeys.CONSUMER_GROUP_HEARTBEAT
                        || api == ApiKeys.STREAMS_GROUP_HEARTBEAT
                ? "member" + choices.below(3)
                : "";
        return choices.oneIn(6) ? fresh : (String) resources.reported(group).getOrDefault("member_id", fresh);
    }

    private String nextEntityType() {
        entityType = choices.pick("user", "client-id", "ip", "topic-prefix");
        return entityType;
    }

    private String someone() {
        return Safeguards.SPARE_PREFIX + choices.below(20);
    }

    private String resourceName() {
        return switch (resourceType) {
            case BROKER, BROKER_LOGGER -> choices.pick("", Integer.toString(FuzzedNode.ID));
            case GROUP -> group;
            default -> choices.oneIn(4) ? someone() + "*" : topic();
        };
    }

    private String configName() {
        configKey = choices.pick(
                switch (resourceType) {
                    case BROKER -> Settings.NODE;
                    case GROUP -> Settings.GROUP;
                    default -> choices.oneIn(5) ? Settings.RULE : Settings.TOPIC;
                });
        return resourceType == ConfigResource.Type.CLIENT_METRICS
                ? choices.pick("interval.ms", "metrics", "match")
                : configKey.name();
    }

    /** Returns the case's topic first and other topics later. Requests that alter topics mostly spare the standard topics. */
    String topic() {
        int named = topicsNamed++;
        if (api == ApiKeys.DESCRIBE_QUORUM) {
            return "__cluster_metadata";
        }
        boolean alters = api == ApiKeys.CREATE_TOPICS
                || api == ApiKeys.DELETE_TOPICS
                || api == ApiKeys.CREATE_PARTITIONS
                || api.name.contains("AlterConfigs");
        if (named > 3 || (alters && !choices.oneIn(api == ApiKeys.DELETE_TOPICS ? 40 : 6))) {
            return Safeguards.SPARE_PREFIX + (named > 3 ? named : choices.below(5));
        }
        if (api != ApiKeys.PRODUCE && choices.oneIn(3)) {
            return choices.pick(Resources.VIEWS);
        }
        return named == 0 ? topic : choices.pick(Resources.TOPICS);
    }

    /** Returns a valid push of client metrics. */
    private byte[] metrics() {
        MetricsData.Builder data = MetricsData.newBuilder();
        var metric = data.addResourceMetricsBuilder().addScopeMetricsBuilder().addMetricsBuilder();
        var point = metric.setName(choices.string("metric")).getSumBuilder().addDataPointsBuilder();
        point.addAttributesBuilder()
                .setKey(choices.string("key"))
                .getValueBuilder()
                .setStringValue(choices.string("value"));
        return data.build().toByteArray();
    }

    Uuid topicId() {
        if (ClientTelemetry.hasApi(api.id)) { // the only id in these requests is the client instance id
            return new Uuid(1, group.hashCode());
        }
        return resources.topicId(topic());
    }

    /** Returns an opaque field: a consumer subscription, a consumer assignment, or random bytes. */
    byte[] bytes(String name) {
        if (name.equals("hmac") && resources.reported(group).get(name) instanceof ByteBuffer hmac) {
            return Utils.toArray(hmac);
        }
        if (name.equals("metrics")) {
            return metrics();
        }
        boolean subscription = name.equals("metadata");
        if (!subscription && !name.equals("assignment")) {
            return choices.bytes(choices.pick(32, 64));
        }
        short version = (short) choices.below(4);
        Schema schema = subscription
                ? ConsumerProtocolSubscription.SCHEMAS[version]
                : ConsumerProtocolAssignment.SCHEMAS[version];
        ByteWriter out = new ByteWriter();
        out.writeInt16((short) choices.number(version, Short.SIZE));
        out.writeRaw(new SchemaWriter(choices, this).write(schema));
        return out.toByteArray();
    }
}
