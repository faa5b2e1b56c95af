package io.braid.simulation;

import io.braid.broker.share.DeadLetterTopics;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** Produces a broker's dead letters over the simulated network, and loses some of the responses. */
final class SimDeadLetterTopics implements DeadLetterTopics {
    private static final long TIMEOUT_MS = 1_000;
    private static final int LOST_RESPONSE_PERCENT = 20;

    private final SimCluster cluster;
    private final SimBroker broker;
    private final Consumer<ByteBuffer> onSent;

    SimDeadLetterTopics(SimCluster cluster, SimBroker broker, Consumer<ByteBuffer> onSent) {
        this.cluster = cluster;
        this.broker = broker;
        this.onSent = onSent;
    }

    @Override
    public CompletableFuture<TopicImage> resolve(String name) {
        return CompletableFuture.completedFuture(
                broker.session().image().topic(name).orElseThrow());
    }

    @Override
    public CompletableFuture<Long> newProducerId() {
        return CompletableFuture.completedFuture(cluster.nextProducerId());
    }

    @Override
    public CompletableFuture<Errors> append(TopicImage topic, int partition, ByteBuffer letters) {
        ClusterImage image = broker.session().image();
        int leader = image.shardOf(topic, partition).leader();
        if (leader == ShardImage.NO_LEADER) {
            return CompletableFuture.completedFuture(Errors.LEADER_NOT_AVAILABLE);
        }
        ByteBuffer batch = cluster.bugs.deadLetters(letters, cluster::nextProducerId);
        cluster.timeline.guarded(() -> onSent.accept(batch));
        ClientMessages.Produce request =
                new ClientMessages.Produce(new Partition(topic.id(), partition), batch, Optional.empty());
        boolean lost = !cluster.healed() && cluster.chance.percent(LOST_RESPONSE_PERCENT);
        CompletableFuture<Errors> result = new CompletableFuture<>();
        cluster.network.<SimBroker, ClientMessages.Produced>call(
                broker,
                leader,
                () -> cluster.broker(leader),
                (target, respond) -> target.produce(request, respond),
                TIMEOUT_MS,
                response -> result.complete(lost ? Errors.NETWORK_EXCEPTION : response.error()),
                () -> result.complete(Errors.REQUEST_TIMED_OUT));
        return result;
    }
}
