package io.braid.chaos.cluster;

import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/** Apache Kafka nodes behind proxies, with a dynamic quorum (KIP-853). New and wiped nodes join automatically. */
public final class KafkaMachines extends LocalCluster implements Machines {
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(3);
    private static final List<String> JOINS = List.of("--no-initial-controllers");

    private final KafkaNodes.Setup setup;
    private final Proxies proxies = new Proxies();
    private final SmallDisk smallDisk;

    /**
     * Formats the nodes and starts their proxies.
     *
     * @param first the size of the initial quorum, which starts at node 1
     * @param smallDiskMib the size of the last node's disk if mounting is allowed, or 0 for an ordinary directory
     */
    public KafkaMachines(KafkaNodes.Setup setup, int first, int smallDiskMib) throws IOException, InterruptedException {
        this(setup, first, smallDiskMib, Ports.free(setup.nodes()));
    }

    private KafkaMachines(KafkaNodes.Setup setup, int first, int smallDiskMib, Ports ports)
            throws IOException, InterruptedException {
        super(KafkaNodes.withDynamicQuorum(setup, ports, Proxies::host));
        this.setup = setup;
        this.smallDisk = new SmallDisk(data(setup.nodes()), smallDiskMib);
        String quorum = IntStream.rangeClosed(1, first)
                .mapToObj(id -> id + "@127.0.0.1:" + ports.of(id, Ports.CONTROLLER) + ":" + Uuid.randomUuid())
                .collect(Collectors.joining(","));
        for (int node = 1; node <= setup.nodes(); node++) {
            KafkaNodes.format(setup, node, node <= first ? List.of("--initial-controllers", quorum) : JOINS);
            proxies.add(node, Links.Lane.KAFKA, ports.of(node, Ports.KAFKA));
            proxies.add(node, Links.Lane.CONTROLLER, ports.of(node, Ports.CONTROLLER));
        }
    }

    @Override
    public Links links() {
        return proxies.links();
    }

    @Override
    public void launch(int node, List<String> more) throws IOException {
        super.launch(node, more);
        proxies.launched(node, pid(node));
    }

    @Override
    public String fillDisk() throws IOException {
        if (!smallDisk.mounted()) {
            return "";
        }
        smallDisk.fill();
        return "filled";
    }

    @Override
    public void emptyDisk() throws IOException {
        smallDisk.release();
    }

    @Override
    public void startEmpty(int node) throws IOException, InterruptedException {
        smallDisk.clearOrRemove(data(node));
        KafkaNodes.format(setup, node, JOINS);
        launch(node);
    }

    @Override
    public void replace(int removed, int successor) throws IOException, InterruptedException {
        try (KafkaReplacement replacement = new KafkaReplacement(bootstrap())) {
            replacement.removeController(removed, COPY_TIMEOUT);
            launch(successor);
            requireReady(successor, COPY_TIMEOUT);
            replacement.moveReplicas(removed, successor, COPY_TIMEOUT);
            replacement.unregister(removed);
        }
    }

    @Override
    public void close() {
        super.close();
        proxies.close();
        smallDisk.close();
    }
}
