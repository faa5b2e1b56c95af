package io.braid.simulation;

import io.braid.controller.MetadataVersion;
import java.util.ArrayList;
import java.util.List;

/** Writes through gateways. {@link ShardOracle} checks that each batch is stored once, in order, at the acknowledged offset. */
final class GatewayWorkload implements Workload {
    private final SimCluster cluster;
    private final List<PipelinedProducer> producers = new ArrayList<>();

    GatewayWorkload(SimCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void start() {
        cluster.clients().forEach(client -> client.repeat(500, 4_000, () -> write(client)));
    }

    private void write(SimClient client) {
        List<Partition> writable = cluster.writable(client);
        producers.removeIf(PipelinedProducer::done);
        if (!writable.isEmpty()
                && producers.size() < 3
                && client.image().metadataVersion() >= MetadataVersion.GATEWAYS) {
            PipelinedProducer producer = new PipelinedProducer(cluster, client, cluster.chance.pick(writable), true);
            producers.add(producer);
            producer.start();
        }
    }

    @Override
    public List<String> missing() {
        return producers.stream()
                .filter(producer -> !producer.done())
                .map(PipelinedProducer::toString)
                .toList();
    }
}
