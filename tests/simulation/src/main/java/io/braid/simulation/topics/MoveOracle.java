package io.braid.simulation.topics;

import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.controller.MoveStep;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** Compares the batches that leaders append with the switches that the controllers accept. */
final class MoveOracle extends Actor {
    private record Leadership(CopyKey copy, int leaderEpoch) {}

    private final Map<Leadership, PartitionAppend> lastAppends = new HashMap<>();
    private final Map<Leadership, Long> handedOverEnds = new HashMap<>();
    /** The partition's last leader epoch before a copy became its home. */
    private final Map<CopyKey, Integer> formerEpochs = new HashMap<>();

    MoveOracle(Cluster cluster) {
        super(cluster);
    }

    void install() {
        cluster.probes.after(
                "broker.shard.replica.BatchStaging.stage",
                (machine, call, result) -> onStaged(
                        call.argument(PartitionAppend.class), (int) call.arguments()[2], (int) call.arguments()[3]));
        cluster.probes.after(
                "controller.PartitionMoves.finish",
                (machine, call, result) -> onSwitched(
                        call.argument(TopicImage.class).id(),
                        call.argument(Relocation.class),
                        call.argument(MoveStep.Switch.class)));
    }

    private void onStaged(PartitionAppend append, int leaderEpoch, int partitionEpoch) {
        CopyKey copy = new CopyKey(append.topicId(), append.partition());
        int former = formerEpochs.getOrDefault(copy, -1);
        world.check(
                partitionEpoch > former,
                "a partition's epochs never decrease",
                () -> copy + " has epoch " + partitionEpoch + " after a move in epoch " + former);
        Leadership leadership = new Leadership(copy, leaderEpoch);
        lastAppends.put(leadership, append);
        checkEnd(leadership);
    }

    private void onSwitched(Uuid topicId, Relocation before, MoveStep.Switch step) {
        int epoch = before.move().orElseThrow().sourceEpoch();
        Leadership source = new Leadership(CopyKey.at(topicId, before.home()), epoch);
        if (handedOverEnds.put(source, step.endOffset()) == null) {
            world.tally.count(before.hasMoved() ? "partitions moved again" : "partitions moved");
        }
        formerEpochs.put(CopyKey.at(topicId, step.target()), before.leaderEpoch(epoch));
        checkEnd(source);
    }

    private void checkEnd(Leadership source) {
        PartitionAppend last = lastAppends.get(source);
        long end = handedOverEnds.getOrDefault(source, Long.MAX_VALUE);
        world.check(
                last == null || last.baseOffset() < end,
                "a move keeps the partition's history",
                () -> source + " appended offset " + last.baseOffset() + ", but handed over only the offsets below "
                        + end);
    }
}
