package io.braid.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.function.Predicate;

/** Moves partitions through a node of a test cluster. */
public record TestMoves(TestNode via) {
    public ClusterImage image() {
        return NodeInternals.image(via.node());
    }

    public Relocation relocation(String topic, int partition) {
        return image().topic(topic).orElseThrow().relocation(partition);
    }

    public void submit(String topic, int partition, MoveStep.Action action) {
        MoveStep step = new MoveStep(image().topic(topic).orElseThrow().id(), partition, action);
        submit(new Command.MovePartitions(List.of(step)));
    }

    public void submit(Command command) {
        CommandResult result = NodeInternals.submit(via.node(), command);
        assertThat(result.ok()).as("%s", result).isTrue();
    }

    /** Starts a move to the next shard of the partition's pool, and returns that shard. */
    public int start(String topic, int partition) {
        int from = relocation(topic, partition).home().shardId();
        PoolImage pool = image().pool(ShardImage.poolId(from)).orElseThrow();
        int to = ShardImage.id(pool.id(), (ShardImage.index(from) + 1) % pool.shardCount());
        submit(topic, partition, new MoveStep.ToShard(to, false));
        return to;
    }

    /** Moves a partition to the next shard of its pool, and waits for the switch. */
    public void move(String topic, int partition) {
        int to = start(topic, partition);
        awaitState(topic, partition, now -> now.home().shardId() == to);
    }

    public void awaitState(String topic, int partition, Predicate<Relocation> wanted) {
        Waits.await("the location of " + topic + "-" + partition).until(() -> relocation(topic, partition), wanted);
    }
}
