package io.braid.simulation.replication;

import io.braid.controller.Command;
import io.braid.image.placement.ShardImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** An operator who moves shards, cordons brokers, elects preferred leaders and adds replicas to pools. */
public final class PlacementWorkload extends Actor implements Workload {
    private final SeededRandom brokers;

    public PlacementWorkload(Cluster cluster) {
        super(cluster);
        // A move needs a broker without a replica of the shard.
        cluster.set("default.replication.factor=" + (cluster.machines.size() - 1));
        SeededRandom random = world.random("placement");
        brokers = random.split();
        cluster.set("replica.move.max.concurrent=" + random.between(1, 2));
        cluster.set("replica.catch.up.bytes.per.second=" + random.pick(List.of(1L << 20, Long.MAX_VALUE)));
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action("move shards", 30, this::move),
                new Action("cordon a broker", 8, random -> {
                    int broker = random.pick(cluster.machines).id;
                    submit(new Command.CordonBroker(broker, true));
                    Thread.sleep(random.between(100, 4_000));
                    submit(new Command.CordonBroker(broker, false));
                }),
                new Action(
                        "elect preferred leaders",
                        15,
                        random -> submit(new Command.ElectLeaders(Command.Election.PREFERRED, List.of()))),
                new Action(
                        "add replicas",
                        2,
                        random -> submit(new Command.AlterPool(
                                anyShard(random).poolId(), cluster.machines.size(), Optional.empty()))));
    }

    /** A second move of the same shard redirects or cancels the first. */
    private void move(SeededRandom random) throws Exception {
        for (long left = random.between(1, 3); left > 0; left--) {
            ShardImage shard = anyShard(random);
            List<Integer> target = Stream.generate(() -> random.pick(cluster.machines).id)
                    .distinct()
                    .limit(shard.target().size())
                    .toList();
            submit(new Command.MoveShards(List.of(new Command.ShardMove(shard.id(), target))));
        }
    }

    private ShardImage anyShard(SeededRandom random) {
        return random.pick(List.copyOf(cluster.image().shards()));
    }

    @Override
    public void heal() throws Exception {
        for (Machine machine : cluster.machines) {
            world.await("the end of the cordon of " + machine, () -> {
                submit(new Command.CordonBroker(machine.id, false));
                return !cluster.image().broker(machine.id).orElseThrow().cordoned();
            });
        }
    }

    private void submit(Command command) throws InterruptedException {
        cluster.topics.submit(command, brokers);
    }
}
