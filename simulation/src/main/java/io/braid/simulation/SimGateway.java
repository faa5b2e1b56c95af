package io.braid.simulation;

import io.braid.broker.gateway.SimulatedLane;
import io.braid.image.ClusterImage;
import io.braid.simulation.ClientMessages.Produce;
import io.braid.simulation.ClientMessages.Produced;
import io.braid.simulation.ClientMessages.Route;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The gateway's end of one client connection. The production {@code RequestPipeline} decides when to forward, delay and
 * retry each produce request.
 */
final class SimGateway implements SimulatedLane.Host {
    private static final long POLL_MS = 100;

    private final SimCluster cluster;
    private final SimBroker gateway;
    private final SimulatedLane lane = new SimulatedLane(this);
    private final Map<Integer, SimConnection> links = new HashMap<>();

    SimGateway(SimCluster cluster, SimBroker gateway, SimConnection client) {
        this.cluster = cluster;
        this.gateway = gateway;
        client.onClosed(lane::close);
    }

    void produce(Produce request, Consumer<Produced> respond) {
        lane.submit(new Forwarded(request, respond));
    }

    @Override
    public int brokerId() {
        return gateway.id();
    }

    @Override
    public ClusterImage image() {
        return gateway.session().image();
    }

    @Override
    public long nowMs() {
        return gateway.clock.nowMs();
    }

    @Override
    public void soon(Runnable task) {
        cluster.tally.count("waits in gateways");
        gateway.after(POLL_MS, task);
    }

    private final class Forwarded implements SimulatedLane.Request {
        private final Produce request;
        private final Consumer<Produced> respond;

        Forwarded(Produce request, Consumer<Produced> respond) {
            this.request = request;
            this.respond = respond;
        }

        @Override
        public Uuid topicId() {
            return request.partition().topicId();
        }

        @Override
        public int partition() {
            return request.partition().index();
        }

        @Override
        public ByteBuffer batch() {
            return request.batch();
        }

        @Override
        public void forward(int broker, BiConsumer<Errors, Long> onResponse, Runnable onLost) {
            SimConnection link = links.compute(
                    broker,
                    (id, known) -> known == null || known.closed() ? new SimConnection(cluster, gateway, id) : known);
            link.<Produced>call(
                    (leader, reply) -> {
                        // The pipeline requires that an abandoned request is not delivered after a later one.
                        if (!link.closed()) {
                            leader.produce(request, reply);
                        }
                    },
                    response -> onResponse.accept(response.error(), response.baseOffset()),
                    onLost);
        }

        @Override
        public void respond(Errors error, long baseOffset) {
            respond.accept(new Produced(error, baseOffset, Route.UNKNOWN));
        }
    }
}
