package io.braid.simulation;

import io.braid.broker.peer.DeletionOwner;
import io.braid.broker.shard.SimulatedDeletions;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Deletes the empty topics of {@link TopicWorkload} while producers write to them, and checks that no acknowledged
 * record is lost. The production {@code ClosedTopics} and controller make the decisions. The order of the steps is
 * modeled on {@code EmptyTopics}, which cannot run here because it blocks its thread.
 */
final class EmptyTopicWorkload implements Workload {
    private static final long TIMEOUT_MS = 2_500;
    private static final long RETRY_MS = 300;

    private final SimCluster cluster;
    private final List<Attempt> running = new ArrayList<>();
    private final Set<Uuid> deleted = new HashSet<>();
    private final Map<Partition, Long> newestAcknowledged = new HashMap<>();
    private long attempts;

    EmptyTopicWorkload(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Does nothing, because the brokers act in {@link #tick}. */
    @Override
    public void start() {}

    @Override
    public void tick(SimBroker broker) {
        ClusterImage image = broker.session().image();
        if (image.metadataVersion() < MetadataVersion.PREFIXES || !cluster.chance.oneIn(4)) {
            return;
        }
        broker.shards().forEach(shard -> shard.deletions().sweep(image, broker.clock.wallMs()));
        for (TopicImage topic : TopicWorkload.topics(image)) {
            ShardImage first = image.shardOf(topic, 0);
            if (first.leader() == broker.id()
                    && cluster.writing()
                    && broker.shard(first.id()).deletions().isEmpty(topic.id())
                    && running.stream()
                            .noneMatch(other ->
                                    other.broker == broker && other.topic.id().equals(topic.id()))
                    && cluster.chance.percent(50)) {
                Attempt attempt =
                        new Attempt(broker, topic, new DeletionOwner(first.id(), first.leaderEpoch(), ++attempts));
                running.add(attempt);
                attempt.close(image);
            }
        }
    }

    /** One attempt to close a topic to writes in all of its shards, and then to delete it. */
    private final class Attempt {
        private final SimBroker broker;
        private final TopicImage topic;
        private final DeletionOwner decider;
        private final List<Command.LedShard> closed = new ArrayList<>();
        private int responses;

        Attempt(SimBroker broker, TopicImage topic, DeletionOwner decider) {
            this.broker = broker;
            this.topic = topic;
            this.decider = decider;
        }

        void close(ClusterImage image) {
            for (int shardId : topic.shardIds()) {
                sendToLeader(
                        image,
                        shardId,
                        (leader, deletions) ->
                                deletions.close(topic.id(), decider, leader.session()::image, leader.clock.wallMs()),
                        epoch -> onClosed(image, shardId, epoch));
            }
        }

        private void onClosed(ClusterImage image, int shardId, int epoch) {
            if (epoch >= 0) {
                closed.add(new Command.LedShard(shardId, epoch));
            }
            if (closed.size() == topic.shardIds().size()) {
                delete(image);
            } else if (++responses == topic.shardIds().size()) {
                giveUp(image);
            }
        }

        private void delete(ClusterImage image) {
            broker.session()
                    .submit(
                            new Command.DeleteEmptyTopics(List.of(new Command.EmptyTopic(topic.id(), closed))),
                            result -> {
                                if (!result.ok()) {
                                    broker.after(RETRY_MS, () -> delete(image));
                                } else if (result.items().get(0).ok()
                                        || result.items().get(0).error() == Errors.UNKNOWN_TOPIC_ID) {
                                    running.remove(this);
                                } else {
                                    giveUp(image);
                                }
                            });
        }

        private void giveUp(ClusterImage image) {
            cluster.tally.count("empty topics kept");
            running.remove(this);
            topic.shardIds().forEach(shardId -> open(image, shardId));
        }

        private void open(ClusterImage image, int shardId) {
            int leaderId = image.shard(shardId).orElseThrow().leader();
            sendToLeader(
                    image,
                    shardId,
                    (leader, deletions) -> {
                        deletions.open(topic.id(), decider, leader.clock.wallMs());
                        return 0;
                    },
                    result -> {
                        if (result < 0
                                && leaderId >= 0
                                && broker.session()
                                        .image()
                                        .shard(shardId)
                                        .filter(shard -> shard.replicas().contains(leaderId))
                                        .isPresent()) {
                            broker.after(RETRY_MS, () -> open(image, shardId));
                        }
                    });
        }

        /** Sends a request to the leader of a shard. The result is -1 if the request fails. */
        private void sendToLeader(
                ClusterImage image,
                int shardId,
                BiFunction<SimBroker, SimulatedDeletions, Integer> request,
                Consumer<Integer> onResult) {
            int to = image.shard(shardId).orElseThrow().leader();
            if (to < 0) {
                onResult.accept(-1);
                return;
            }
            cluster.network.<SimBroker, Integer>call(
                    broker,
                    to,
                    () -> cluster.broker(to),
                    (leader, respond) -> respond.accept(
                            leader.shard(shardId) == null
                                    ? -1
                                    : request.apply(
                                            leader, leader.shard(shardId).deletions())),
                    TIMEOUT_MS,
                    onResult,
                    () -> onResult.accept(-1));
        }
    }

    @Override
    public void onMetadata(Command command, MetadataRecord record) {
        if (command instanceof Command.DeleteEmptyTopics && record instanceof MetadataRecord.TopicDeleted topic) {
            cluster.tally.count("empty topics deleted");
            deleted.add(topic.topicId());
            Partition.allOf(cluster.oracle.topic(topic.topicId())).forEach(this::check);
        }
    }

    @Override
    public void onAcknowledged(Partition partition, long offset) {
        newestAcknowledged.merge(partition, offset, Math::max);
        if (deleted.contains(partition.topicId())) {
            check(partition);
        }
    }

    private void check(Partition partition) {
        ShardOracle shard = cluster.oracle.shardOf(partition);
        long offset = newestAcknowledged.getOrDefault(partition, -1L);
        if (!shard.lost() && offset >= shard.deletableBelow(partition)) {
            throw Oracle.violation(
                    "only empty topics are deleted",
                    "%s was deleted as empty, but offset %d was acknowledged",
                    partition,
                    offset);
        }
    }
}
