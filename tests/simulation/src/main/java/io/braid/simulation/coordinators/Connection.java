package io.braid.simulation.coordinators;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.network.ProtocolClient;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Requests;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.protocol.ApiMessage;

/** A blocking connection for raw requests. Used by one thread. */
final class Connection implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Cluster cluster;
    private ProtocolClient client;
    private Machine broker;

    Connection(Cluster cluster) {
        this.cluster = cluster;
    }

    void open(Machine to, int port) throws ExecutionException, InterruptedException {
        close();
        client = Requests.connect(to, port).get();
        broker = to;
    }

    <R> R send(ApiMessage request, int version, Class<R> type) throws ExecutionException, InterruptedException {
        return type.cast(
                client.send(request.apiKey(), (short) version, request, TIMEOUT).get());
    }

    /** Sends once to the newest coordinator of a group, so that a response is never stale. Returns empty if none arrives. */
    <R> Optional<R> coordinate(String group, ApiMessage request, int version, Class<R> type)
            throws InterruptedException {
        ClusterImage image = cluster.image();
        TopicImage topic = image.topic("__consumer_offsets").orElseThrow();
        int leader =
                image.shardOf(topic, CoordinatorTopic.partitionOf(group, topic)).leader();
        if (leader < 0) {
            return Optional.empty();
        }
        try {
            if (broker != cluster.machine(leader)) {
                open(cluster.machine(leader), 9092);
            }
            return Optional.of(send(request, version, type));
        } catch (ExecutionException e) {
            cluster.world.log("no response: " + e.getCause());
            close();
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        if (broker != null) {
            client.close();
            broker = null;
        }
    }
}
