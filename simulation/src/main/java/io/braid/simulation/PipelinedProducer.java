package io.braid.simulation;

import io.braid.protocol.records.BatchHeader;
import io.braid.simulation.ClientMessages.Produce;
import io.braid.simulation.ClientMessages.Produced;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * A new idempotent producer that writes a few batches to one partition. Like Kafka's producer, it sends later batches before the first one
 * is acknowledged, and after an error it waits for all responses and then retries in sequence order. It stops when the topic is deleted.
 */
final class PipelinedProducer {
    private final SimCluster cluster;
    private final SimClient client;
    private final Partition partition;
    private final boolean viaGateway;
    private final long producerId;
    private final long paceMs;
    /** The unacknowledged batches by base sequence. */
    private final TreeMap<Integer, ByteBuffer> unacknowledged = new TreeMap<>();

    private int batchesLeft;
    private int nextSequence;
    private int inFlight;
    private boolean retrying;
    private SimConnection connection;
    private Consumer<ByteBuffer> sender;

    PipelinedProducer(SimCluster cluster, SimClient client, Partition partition, boolean viaGateway) {
        this(cluster, client, partition, viaGateway, cluster.nextProducerId());
    }

    PipelinedProducer(SimCluster cluster, SimClient client, Partition partition, boolean viaGateway, long producerId) {
        this.cluster = cluster;
        this.client = client;
        this.partition = partition;
        this.viaGateway = viaGateway;
        this.producerId = producerId;
        this.paceMs = cluster.chance.pick(List.of(2, 20, 200));
        this.batchesLeft = (int) cluster.chance.between(2, 4);
    }

    void start() {
        int records = (int) cluster.chance.between(1, 3);
        ByteBuffer batch = SimBatches.build(producerId, nextSequence, records, client.clock.wallMs());
        unacknowledged.put(nextSequence, batch);
        nextSequence += records;
        if (!retrying) {
            send(batch);
        }
        if (--batchesLeft > 0) {
            client.after(cluster.chance.between(0, paceMs), this::start);
        }
    }

    /** Whether all batches are acknowledged, the topic was deleted or the shard has lost track of batches. */
    boolean done() {
        return (batchesLeft == 0 && unacknowledged.isEmpty())
                || cluster.oracle.deleted(partition.topicId())
                || !cluster.oracle.shardOf(partition).knowsAllBatches(partition, producerId);
    }

    private void send(ByteBuffer batch) {
        int leader = client.route(partition).leader();
        inFlight++;
        if (leader < 0 && !viaGateway) {
            onCompleted(false);
            return;
        }
        if (connection == null || connection.closed() || (!viaGateway && connection.broker() != leader)) {
            connect(viaGateway ? cluster.chance.pick(cluster.brokerIds()) : leader);
        }
        sender.accept(batch);
    }

    private void connect(int brokerId) {
        SimConnection opened = new SimConnection(cluster, client, brokerId);
        Map<SimBroker, SimGateway> gateway = new HashMap<>();
        connection = opened;
        sender = batch -> {
            Produce request = new Produce(partition, batch, Optional.empty());
            opened.<Produced>call(
                    (broker, respond) -> {
                        if (viaGateway) {
                            gateway.computeIfAbsent(broker, host -> new SimGateway(cluster, host, opened))
                                    .produce(request, respond);
                        } else {
                            broker.produce(request, respond);
                        }
                    },
                    response -> onResponse(BatchHeader.baseSequence(batch, 0), response),
                    () -> onCompleted(false));
        };
    }

    private void onResponse(int sequence, Produced response) {
        client.learn(partition, response.hint());
        if (response.error() == Errors.NONE) {
            unacknowledged.remove(sequence);
            cluster.tally.count(viaGateway ? "batches through gateways" : "pipelined batches");
            cluster.oracle.onAcknowledged(partition, producerId, sequence, response.baseOffset());
        }
        onCompleted(response.error() == Errors.NONE);
    }

    private void onCompleted(boolean acknowledged) {
        inFlight--;
        retrying |= !acknowledged;
        if (retrying && inFlight == 0) {
            client.refresh();
            client.after(cluster.chance.between(50, 300), this::retry);
        }
    }

    private void retry() {
        if (client.image().topic(partition.topicId()).isEmpty()
                || cluster.oracle.shardOf(partition).lost()) {
            return;
        }
        retrying = false;
        for (ByteBuffer batch : List.copyOf(unacknowledged.values())) {
            if (!retrying) {
                send(batch);
            }
        }
    }

    @Override
    public String toString() {
        return "an acknowledgment of sequences " + unacknowledged.keySet() + " for producer " + producerId + " in "
                + partition;
    }
}
