package io.braid.simulation.scale;

import io.braid.controller.Command;
import io.braid.controller.balance.AutoBalancer;
import io.braid.controller.balance.LoadReport.HotPartition;
import io.braid.image.BrokerImage;
import io.braid.image.TopicImage;
import java.util.Random;
import java.util.stream.IntStream;

/** A loaded cluster whose brokers, controller and hot partitions a test changes. Owned by one thread. */
final class OperatedCluster extends LoadedCluster {
    private final ClusterSize size;
    private int incarnations = 1;

    OperatedCluster(ClusterSize size, Random random) {
        super(size, random);
        this.size = size;
    }

    /** Makes partitions of a topic hot that share a shard with the given one, as far as there are enough. */
    void heat(TopicImage topic, int first, int count, long load, long bytes) {
        IntStream.range(first, topic.partitionCount())
                .filter(partition -> topic.shardOf(partition) == topic.shardOf(first))
                .limit(count)
                .forEach(partition -> hot.add(new HotPartition(topic.id(), partition, load, bytes)));
    }

    void start(int broker) {
        long clean = image().broker(broker).map(BrokerImage::epoch).orElse(-1L);
        metadata.start(SizedCluster.registration(broker, size, ++incarnations, clean));
    }

    void stop(int broker) {
        metadata.apply(new Command.FenceBroker(broker, metadata.epoch(broker)));
    }

    void failOverController() {
        balancer = new AutoBalancer(nowMs);
    }

    void moveManually(Command command) {
        balancer.onManualMove(command, settings, nowMs);
        metadata.apply(command);
    }
}
