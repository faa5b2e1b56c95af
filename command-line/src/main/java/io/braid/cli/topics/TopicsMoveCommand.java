package io.braid.cli.topics;

import io.braid.broker.operator.DescribeMovesRequest;
import io.braid.broker.operator.DescribeMovesResponse;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.controller.Command.MovePartitions;
import io.braid.controller.CommandResult;
import io.braid.controller.Limits;
import io.braid.controller.MoveStep;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "move",
        description = {
            "Move partitions to another shard, or change one topic's replication factor.",
            "A move copies the partition while clients keep using it, and continues across restarts and failures."
                    + " It does not affect other partitions."
        })
final class TopicsMoveCommand extends OperatorCommand {
    private static final long WATCH_MS = 1_000;

    @Parameters(paramLabel = "TOPIC[:N,N...]", arity = "1..*", description = "The topics, or some of their partitions.")
    private List<String> arguments = new ArrayList<>();

    @Option(names = "--shard", paramLabel = "SHARD", description = "The target shard, as shown by 'braid shards list'.")
    private Optional<Integer> shard = Optional.empty();

    @Option(
            names = "--to",
            paramLabel = "ID",
            split = ",",
            description = "The target brokers, with the preferred leader first. Balancing leaves the partitions there.")
    private List<Integer> to = new ArrayList<>();

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Spread the partitions across shards that have N replicas.")
    private Optional<Integer> factor = Optional.empty();

    @Option(names = "--cancel", description = "Cancel the moves of these partitions.")
    private boolean cancel;

    @Option(names = "--wait", description = "Wait until the topics have no moves left, and print the progress.")
    private boolean wait;

    private PartitionSelection selection;
    private MoveStep.Action action;

    @Override
    protected void check() {
        selection = new PartitionSelection(arguments);
        if (selection.topics().contains("")) {
            throw CliException.usage("a topic name must not be empty");
        }
        List<MoveStep.Action> actions = new ArrayList<>();
        shard.ifPresent(id -> actions.add(new MoveStep.ToShard(id, false)));
        factor.ifPresent(count -> actions.add(new MoveStep.ToReplicationFactor(count)));
        if (!to.isEmpty()) {
            actions.add(new MoveStep.ToReplicas(to));
        }
        if (cancel) {
            actions.add(new MoveStep.Cancel());
        }
        if (actions.size() != 1) {
            throw CliException.usage("specify one of --shard, --to, --replication-factor and --cancel");
        }
        action = actions.get(0);
    }

    @Override
    protected void run(OperatorClient client) {
        Set<Integer> pools = new HashSet<>();
        for (String topic : selection.topics()) {
            submit(client, topic, pools);
        }
        if (wait && !hasFailed()) {
            for (String topic : selection.topics()) {
                watch(client, topic);
            }
            awaitShards(client, pools);
        }
    }

    /** Prints each distinct error once. Adds the topic's pools to {@code pools}. */
    private void submit(OperatorClient client, String name, Set<Integer> pools) {
        DescribeMovesResponse topic = TopicsMovesCommand.describe(client, name);
        int[] partitions = selection.numbersOf(name, topic.partitionCount());
        if (!cancel && partitions.length > Limits.MAX_RELOCATIONS) {
            fail("at most " + Limits.MAX_RELOCATIONS + " partitions of topic " + name
                    + " can move individually; use braid shards move or braid topics alter");
            return;
        }
        if (wait && !cancel) {
            client.describe(name).topics().forEach(pool -> pools.add(pool.poolId()));
        }
        Set<String> errors = new HashSet<>();
        int accepted = 0;
        for (int from = 0; from < partitions.length; from += Limits.MAX_MOVE_STEPS) {
            List<MoveStep> steps = Arrays.stream(partitions, from, partitions.length)
                    .limit(Limits.MAX_MOVE_STEPS)
                    .mapToObj(partition -> new MoveStep(topic.topicId(), partition, action))
                    .toList();
            List<CommandResult.Item> items =
                    client.submit(new MovePartitions(steps)).items();
            for (int i = 0; i < items.size(); i++) {
                CommandResult.Item item = items.get(i);
                if (item.ok()) {
                    accepted++;
                } else if (item.error() != Errors.NO_REASSIGNMENT_IN_PROGRESS && errors.add(item.message())) {
                    fail(name + ":" + steps.get(i).partition() + ": " + item.message());
                }
            }
        }
        print(Fields.of("topic", name)
                .with("partitions", partitions.length)
                .with(cancel ? "cancelled" : "accepted", accepted));
    }

    private void watch(OperatorClient client, String topic) {
        while (true) {
            DescribeMovesResponse moves = client.send(new DescribeMovesRequest(topic), DescribeMovesResponse.class);
            if (moves.total() == 0) {
                return;
            }
            TopicsMovesCommand.printMoves(this, moves);
            flush();
            KafkaFutures.pause(WATCH_MS);
        }
    }

    /** Waits for the shards that the topics have left, which follow them if a view still reads there. */
    private void awaitShards(OperatorClient client, Set<Integer> pools) {
        while (true) {
            List<Integer> moving = client.describe("").image().shards().stream()
                    .filter(each -> each.moving() && pools.contains(each.poolId()))
                    .map(ShardImage::id)
                    .toList();
            if (moving.isEmpty()) {
                return;
            }
            print(Fields.of("moving-shards", moving));
            flush();
            KafkaFutures.pause(WATCH_MS);
        }
    }
}
