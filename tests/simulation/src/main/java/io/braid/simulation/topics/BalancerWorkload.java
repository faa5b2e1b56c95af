package io.braid.simulation.topics;

import io.braid.image.placement.ShardImage;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.ledger.TopicHistory;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;

/** Runs the balancer with low thresholds on a skewed load, so that it moves leaders, replicas and partitions. */
public final class BalancerWorkload extends Actor implements Workload {
    private TopicHistory hot;

    public BalancerWorkload(Cluster cluster) {
        super(cluster);
        cluster.set("""
            balancer.settle.ms=1000 balancer.cooldown.ms=5000 balancer.broker.lost.ms=2000
            balancer.tolerance.percent=5 balancer.min.bytes.per.second=0 balancer.min.bytes=0""");
    }

    @Override
    public void start() throws Exception {
        // Four partitions load three shards unevenly. No view covers them, so they may move individually.
        hot = cluster.topics.createChecked("hot", 4);
        new TopicWriter(cluster, "hot-writer").keepWriting(List.of(hot));
    }

    @Override
    public void heal() throws Exception {
        ConfigResource brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
        world.await("the balancer to stop", () -> cluster.topics.set(brokers, "balancer.mode", "advise"));
    }

    @Override
    public void drain() throws Exception {

        world.awaitNone(() -> MoveWorkload.unfinishedMoves(cluster.image()));
        world.awaitNone(() -> cluster.image().shards().stream()
                .filter(ShardImage::moving)
                .map(shard -> "the move of " + shard)
                .toList());
    }

    @Override
    public void verify() throws Exception {
        cluster.topics.readChecked(hot);
    }
}
