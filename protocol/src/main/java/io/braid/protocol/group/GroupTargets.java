package io.braid.protocol.group;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/** The records that a consumer group must still pass before a wait ends. A pure core, used by one thread at a time. */
public final class GroupTargets {
    /** The pause before the next request if a response has come early without progress. */
    public static final int RETRY_MS = 20;

    /** The last version of OffsetFetch with topic names. The next one has ids. */
    public static final int VERSION_WITH_NAMES = 9;

    public static final int VERSION_WITH_IDS = 10;

    private record Target(Uuid topicId, long offset) {}

    private record Partition(String topic, int index) {}

    private final String group;
    private final Map<Partition, Target> targets = new LinkedHashMap<>();

    public GroupTargets(String group) {
        this.group = group;
    }

    /**
     * Adds a record that the group must pass.
     *
     * @param topicId {@link Uuid#ZERO_UUID} if the requests use {@link #VERSION_WITH_NAMES}
     */
    public void add(String topic, Uuid topicId, int partition, long offset) {
        targets.merge(
                new Partition(topic, partition),
                new Target(topicId, offset),
                (one, other) -> one.offset() > other.offset() ? one : other);
    }

    /** Returns the number of partitions in which the group is not known to have passed. */
    public int size() {
        return targets.size();
    }

    /** Returns the next request. There must be a target. */
    public OffsetFetchRequestData request(long waitMs) {
        Map<String, OffsetFetchRequestTopics> topics = new LinkedHashMap<>();
        targets.forEach((partition, target) -> topics.computeIfAbsent(
                        partition.topic(),
                        name -> new OffsetFetchRequestTopics().setName(name).setTopicId(target.topicId()))
                .partitionIndexes()
                .add(partition.index()));
        var wanted = new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.copyOf(topics.values()));
        new CommitWait(targets.values().iterator().next().offset(), (int) Math.min(Integer.MAX_VALUE, waitMs))
                .addTo(wanted);
        return new OffsetFetchRequestData().setGroups(List.of(wanted));
    }

    /**
     * Removes the targets that the group has passed, and returns the group's retriable error, if any.
     *
     * @throws org.apache.kafka.common.errors.ApiException if a retry cannot help
     */
    public Errors onResponse(OffsetFetchResponseData response) {
        var only = response.groups().get(0);
        if (succeeded(only.errorCode(), "")) {
            for (var topic : only.topics()) {
                String name = topic.topicId().equals(Uuid.ZERO_UUID) ? topic.name() : nameOf(topic.topicId());
                for (var found : topic.partitions()) {
                    if (succeeded(found.errorCode(), " in topic " + name)) {
                        targets.computeIfPresent(
                                new Partition(name, found.partitionIndex()),
                                (partition, target) -> isPassed(target, found.committedOffset()) ? null : target);
                    }
                }
            }
        }
        return Errors.forCode(only.errorCode());
    }

    private static boolean isPassed(Target target, long committedOffset) {
        return committedOffset > target.offset();
    }

    private String nameOf(Uuid topicId) {
        return targets.entrySet().stream()
                .filter(target -> target.getValue().topicId().equals(topicId))
                .map(target -> target.getKey().topic())
                .findFirst()
                .orElse("");
    }

    private boolean succeeded(short code, String where) {
        Errors error = Errors.forCode(code);
        if (error == Errors.UNKNOWN_TOPIC_ID) {
            throw error.exception("cannot wait for group " + group + where + ", because the topic was deleted");
        }
        if (error != Errors.NONE && !(error.exception() instanceof RetriableException)) {
            throw error.exception("cannot wait for group " + group + where + ": " + error.message());
        }
        return error == Errors.NONE;
    }

    /** Explains a timeout. There must be a target. */
    public String describeDelay() {
        Map.Entry<Partition, Target> first = targets.entrySet().iterator().next();
        return "group " + group + " has not committed beyond offset "
                + first.getValue().offset() + " of partition "
                + first.getKey().index() + " of " + first.getKey().topic()
                + "; wait again, or check that the group consumes this topic";
    }
}
