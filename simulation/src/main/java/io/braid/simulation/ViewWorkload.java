package io.braid.simulation;

import io.braid.broker.fetch.SimulatedFetchSession;
import io.braid.broker.shard.ShardAccess;
import io.braid.broker.view.TopicNames;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Creates a view of the main topic and the short-lived topics, and reads it on every client. {@link ViewOracle} checks each response. */
final class ViewWorkload implements Workload {
    static final String VIEW = "all-orders";

    private final SimCluster cluster;
    private final List<ViewConsumer> consumers = new ArrayList<>();
    private final Map<SimBroker, TopicNames> names = new HashMap<>();
    private final Map<SimShard, SimReads> reads = new HashMap<>();

    ViewWorkload(SimCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void start() {
        for (SimClient client : cluster.clients()) {
            consumers.add(new ViewConsumer(
                    cluster, client, this::newSession, client.number() == 0 || cluster.chance.percent(50)));
        }
        consumers.forEach(ViewConsumer::pollLater);
        create();
    }

    private SimulatedFetchSession newSession(SimBroker broker) {
        ShardAccess shards = (shardId, look, onDone) -> {
            SimShard shard = broker.shard(shardId);
            if (shard != null) {
                look.run(reads.computeIfAbsent(shard, SimReads::new), (topic, partition, interest) -> {});
            }
            onDone.run();
        };
        return new SimulatedFetchSession(
                broker.id(),
                shards,
                broker.transactions().metadata(),
                names.computeIfAbsent(broker, any -> new TopicNames()),
                broker::inBackground);
    }

    private void create() {
        ClusterImage image = cluster.oracle.newestImage();
        if (image.topic(VIEW).isPresent()) {
            return;
        }
        SimController controller = cluster.quorum.leader();
        if (controller != null
                && image.topic(SimCluster.TOPIC).isPresent()
                && image.metadataVersion() >= MetadataVersion.PREFIXES) {
            NewTopic view = NewTopic.of(
                    cluster.chance.uuid(),
                    VIEW,
                    1,
                    NewTopic.DEFAULT_COUNT,
                    Map.of(TopicImage.VIEW_OF, SimCluster.TOPIC));
            controller.run(() -> controller.propose(cluster.create(List.of(view))));
        }
        cluster.timeline.after(300_000, this::create);
    }

    @Override
    public List<String> missing() {
        return consumers.stream()
                .flatMap(consumer -> consumer.missing().stream())
                .toList();
    }
}
