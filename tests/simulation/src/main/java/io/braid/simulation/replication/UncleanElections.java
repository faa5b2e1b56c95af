package io.braid.simulation.replication;

import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.faults.Outages;
import io.braid.simulation.kernel.SimProcess;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Gives up committed records of one topic through unclean elections, and through faults that destroy its last copy. */
public final class UncleanElections extends Actor implements Workload {
    private static final String TOPIC = "lossy";

    /** An empty topic that allows automatic unclean elections, and shares its shards with topics that do not. */
    private static final String CONSENTING = "consenting";

    /** Some features could store their records in the same pool, or check the records of this topic. */
    private final boolean enabled;

    private final UnforcedElection unforced;
    private final SeededRandom disguises;

    public UncleanElections(Cluster cluster) {
        super(cluster);
        boolean defaultsToTwoReplicas = world.has("placement") && cluster.machines.size() == 3;
        enabled = !defaultsToTwoReplicas
                && Stream.of("moves", "archive", "operators").noneMatch(world::has);
        unforced = new UnforcedElection(cluster);
        disguises = world.random("disguised elections");
    }

    /** Returns whether a shard stores this feature's topic, which no client's oracle covers. */
    static boolean isExpendable(ClusterImage image, ShardImage shard) {
        return image.topic(TOPIC)
                .filter(topic -> image.shardOf(topic, 0).id() == shard.id())
                .isPresent();
    }

    /** Returns whether a shard stores no topic that forbids automatic unclean elections. */
    static boolean hasConsent(ClusterImage image, ShardImage shard) {
        Set<String> names = new HashSet<>();
        image.forEachTopic(topic -> {
            if (!topic.isView() && topic.shardIds().contains(shard.id())) {
                names.add(topic.name());
            }
        });
        return names.equals(Set.of(CONSENTING));
    }

    @Override
    public void start() throws Exception {
        if (!enabled) {
            return;
        }
        // Its replication factor gives the topic a separate pool.
        cluster.createTopic(new NewTopic(TOPIC, 1, (short) 2));
        cluster.createTopic(new NewTopic(CONSENTING, Optional.of(3), Optional.empty())
                .configs(Map.of("unclean.leader.election.enable", "true")));
        world.spawn("lossy-producer", () -> {
            KafkaProducer<String, String> producer = cluster.kafkaProducer("acks=1");
            while (world.isWriting()) {
                var unused = producer.send(new ProducerRecord<>(TOPIC, "x".repeat(5_000)));
                Thread.sleep(200);
            }
        });
    }

    @Override
    public List<Action> actions() {
        return enabled
                ? List.of(new Outages(cluster).exclusive("unclean election", 40, (any, random) -> elect(random)))
                : List.of();
    }

    /**
     * Lets the leader commit alone, and then replaces it with its outdated follower. If an operator moves the shard or adds
     * replicas, a new replica may become the leader instead.
     */
    private SimProcess.Task elect(SeededRandom random) throws Exception {
        Machine leader = cluster.machine(shard().leader());
        Machine follower =
                cluster.machine(shard().replicas().get(shard().replicas().get(0) == leader.id ? 1 : 0));
        BooleanSupplier newReplicaLeads =
                () -> !List.of(ShardImage.NO_LEADER, leader.id, follower.id).contains(shard().leader());

        follower.stop();
        world.await("the follower to leave the ISR", () -> !shard().isr().contains(follower.id));
        Thread.sleep(random.between(300, 1_000));
        boolean pauses = random.oneIn(5);
        if (pauses) {
            leader.process().pause();
        } else {
            leader.stop();
        }
        follower.start();
        world.await(
                "the shard to lose its leader",
                () -> newReplicaLeads.getAsBoolean()
                        || (shard().leader() == ShardImage.NO_LEADER && follower.isServing()));
        world.await("the unclean election", () -> {
            cluster.topics.submit(new Command.ElectLeaders(Command.Election.UNCLEAN, List.of(shard().id())), random);
            return shard().leader() == follower.id || newReplicaLeads.getAsBoolean();
        });
        // A replica also gives up its log if it is corrupt, or if its shard moves.
        if (!pauses
                && !leader.corruptShards.contains(shard().id())
                && Stream.of("placement", "balancer").noneMatch(world::has)
                && disguises.oneIn(3)) {
            return unforced.rejoin(leader, shard().id());
        }
        return () -> {
            leader.process().resume();
            leader.start();
        };
    }

    @Override
    public void abandon() {
        unforced.end();
    }

    private ShardImage shard() {
        return cluster.image().shardOf(cluster.image().topic(TOPIC).orElseThrow(), 0);
    }
}
