package io.braid.broker.fuzz;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/**
 * The topics, groups and producers that cases refer to, with the ids and epochs that earlier responses reported for them. Owned by the fuzzing
 * thread.
 */
final class Resources {
    static final String VIEWED_PREFIX = User.PREFIX + "t.";
    static final List<String> TOPICS =
            List.of(VIEWED_PREFIX + "plain", VIEWED_PREFIX + "compact", VIEWED_PREFIX + "recompress");
    static final List<String> VIEWS = List.of(User.PREFIX + "view", User.PREFIX + "stored-view");

    /** Generated prefix rules and quotas can legitimately delete a topic or prevent its creation. */
    private static final Set<Errors> CAUSED_BY_RULES_OR_QUOTAS = Set.of(
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.POLICY_VIOLATION,
            Errors.INVALID_REPLICATION_FACTOR,
            Errors.INVALID_CONFIG);

    private final Admin admin;
    private final Map<String, Uuid> topicIds = new HashMap<>();
    private final Map<String, Map<String, Object>> reported = new HashMap<>();

    Resources(Admin admin) throws InterruptedException, ExecutionException {
        this.admin = admin;
        admin.createAcls(User.acls()).all().get();
        admin.createTopics(List.of(new NewTopic(SteadyClient.NAME, 1, (short) 1)))
                .all()
                .get();
        // Clients find their coordinator first, which creates its topic. A gateway holds requests until the topic
        // exists.
        admin.fenceProducers(List.of(SteadyClient.NAME)).all().get();
        admin.listConsumerGroupOffsets(SteadyClient.NAME).all().get();
        // The node advertises the telemetry APIs only while a subscription exists.
        AlterConfigOp all = new AlterConfigOp(new ConfigEntry("metrics", "*"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, SteadyClient.NAME), List.of(all)))
                .all()
                .get();
        resetTopics();
    }

    /** Deletes all fuzzed topics, which bounds disk use and undoes generated settings, and creates the standard ones again. */
    void resetTopics() throws InterruptedException, ExecutionException {
        List<String> fuzzed = admin.listTopics().names().get().stream()
                .filter(name -> !name.equals(SteadyClient.NAME))
                .toList();
        for (var deletion : admin.deleteTopics(fuzzed).topicNameValues().values()) {
            await(deletion);
        }
        List<NewTopic> topics = List.of(
                new NewTopic(TOPICS.get(0), 3, (short) 1),
                new NewTopic(TOPICS.get(1), 3, (short) 1)
                        .configs(Map.of(
                                "cleanup.policy",
                                "compact",
                                "min.cleanable.dirty.ratio",
                                "0",
                                "max.compaction.lag.ms",
                                "1000",
                                "key.index",
                                "true")),
                new NewTopic(TOPICS.get(2), 3, (short) 1)
                        .configs(Map.of(
                                "compression.type",
                                "lz4",
                                "message.timestamp.type",
                                "LogAppendTime",
                                "key.index",
                                "true")),
                new NewTopic(Safeguards.SPARE_PREFIX + 0, 1, (short) 1),
                new NewTopic(Safeguards.SPARE_PREFIX + 1, 1, (short) 1),
                view(VIEWS.get(0), Map.of("view.of", VIEWED_PREFIX)),
                view(VIEWS.get(1), Map.of("view.of", VIEWED_PREFIX, "view.records", "as-stored")));
        var created = admin.createTopics(topics);
        for (NewTopic topic : topics) {
            await(created.topicId(topic.name())).ifPresent(id -> topicIds.put(topic.name(), id));
        }
        reported.clear();
    }

    private static <T> Optional<T> await(Future<T> result) throws InterruptedException, ExecutionException {
        try {
            return Optional.ofNullable(result.get());
        } catch (ExecutionException e) {
            if (CAUSED_BY_RULES_OR_QUOTAS.contains(Errors.forException(e.getCause()))) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static NewTopic view(String name, Map<String, String> configs) {
        return new NewTopic(name, Optional.empty(), Optional.empty()).configs(configs);
    }

    Uuid topicId(String topic) {
        return topicIds.getOrDefault(topic, Uuid.ONE_UUID);
    }

    /** Returns the fields that responses reported for a group or a transactional id, by field name. The caller updates them. */
    Map<String, Object> reported(String owner) {
        return reported.computeIfAbsent(owner, name -> new HashMap<>());
    }
}
