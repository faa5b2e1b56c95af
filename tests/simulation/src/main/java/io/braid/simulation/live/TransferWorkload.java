package io.braid.simulation.live;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Runs atomic appends with ids through the shared writer of every node. */
public final class TransferWorkload extends Actor implements Workload {
    public static final List<Bug> BUGS = List.of(
            new Bug(
                    "command-forgotten",
                    "a partition does not recognize the id of a retry",
                    "transfers",
                    cluster -> Probes.skip("io.braid.broker.shard.replica.CommandCheck.isNew", true)),
            new Bug(
                    "read-keys-unchecked",
                    "a transaction does not validate the keys that it has only read",
                    "transfers",
                    cluster -> Probes.skip("io.braid.broker.writer.KeyValidation.holds", true)),
            new Bug(
                    "arbiter-ignored",
                    "a command with an id need not write to the id's arbiter",
                    "transfers",
                    cluster -> Probes.skip(
                            "io.braid.broker.writer.CommandClaim.acquire", CompletableFuture.completedFuture(null))));

    static final String HISTORY = "accounts.history";
    static final String TABLE = "accounts.table";
    private static final String SETTINGS = "key.index=true key.partitioner=murmur2 segment.ms=1000";

    private final Nodes nodes;
    private final TransferOracle oracle;

    public TransferWorkload(Cluster cluster) {
        super(cluster);
        nodes = new Nodes(cluster);
        oracle = new TransferOracle(world);
    }

    @Override
    public void start() throws Exception {
        SeededRandom random = world.random("transfers");
        cluster.topics.create(HISTORY, random.pick(List.of(1, 3)), SETTINGS);
        cluster.topics.create(
                TABLE,
                1,
                SETTINGS
                        + (random.nextBoolean()
                                ? " cleanup.policy=compact delete.retention.ms=1000 max.compaction.lag.ms=3000"
                                : ""));
        for (int i = 0; i < 3; i++) {
            TransferClient client = new TransferClient(cluster, nodes, oracle, "transfer-client-" + i);
            world.spawnWriter("transfer-client-" + i, client::run);
        }
    }

    @Override
    public void verify() throws Exception {
        List<TopicPartition> all = IntStream.range(
                        0, cluster.image().topic(HISTORY).orElseThrow().partitionCount())
                .mapToObj(partition -> new TopicPartition(HISTORY, partition))
                .toList();
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        world.run("transfer-scanner", "a scan of the accounts, which no transaction may block", () -> {
            Map<TopicPartition, Long> ends =
                    cluster.kafkaConsumer("default.api.timeout.ms=150000").endOffsets(all);
            var consumer = cluster.kafkaConsumer(
                    "auto.offset.reset=earliest",
                    "isolation.level="
                            + world.random("transfer-isolation").pick(List.of("read_committed", "read_uncommitted")),
                    "default.api.timeout.ms=150000",
                    "request.timeout.ms=5000");
            consumer.assign(all);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
        });
        oracle.verify(records);
    }
}
