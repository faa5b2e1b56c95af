package io.braid.simulation.records;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import java.util.List;

/** Writes and reads the shared topics through a gateway listener on every broker. */
public final class GatewayWorkload extends Actor implements Workload {
    public static final int PORT = 9192;

    private SharedConsumer consumer;

    public GatewayWorkload(Cluster cluster) {
        super(cluster);
        cluster.settings.merge("listeners", ",GATEWAY://{ip}:" + PORT, String::concat);
        cluster.set("listener.security.protocol.map=GATEWAY:PLAINTEXT listener.name.gateway.gateway=true");
        SeededRandom random = world.random("gateways");
        if (random.nextBoolean()) {
            cluster.set(random.pick(List.of("gateway.hold.ms=500", "gateway.hold.max.bytes=2000")));
        }
    }

    public static String bootstrap(Cluster cluster) {
        return cluster.bootstrap().replace(":9092", ":" + PORT);
    }

    @Override
    public void start() {
        new SharedProducer(cluster, "gateway-producer", bootstrap(cluster), 1_000).start();
        consumer = new SharedConsumer(cluster, "gateway-consumer", bootstrap(cluster), 1_000);
    }

    @Override
    public void verify() throws Exception {
        consumer.verify();
    }
}
