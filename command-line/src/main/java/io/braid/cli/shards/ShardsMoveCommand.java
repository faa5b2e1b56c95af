package io.braid.cli.shards;

import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.ShardView;
import io.braid.controller.Command.MoveShards;
import io.braid.controller.Command.ShardMove;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "move",
        description = {
            "Move shards, with all their partitions, to other brokers.",
            "The old replicas are removed only after the new ones have caught up and joined the ISR. A"
                    + " move continues across restarts and failures. To cancel it, move the shard back."
        })
final class ShardsMoveCommand extends OperatorCommand {
    @Parameters(paramLabel = "SHARD", arity = "1..*", description = "The shard ids, as shown by 'braid shards list'.")
    private List<Integer> ids = new ArrayList<>();

    @Option(
            names = "--to",
            paramLabel = "ID",
            split = ",",
            description = "The complete target replica list, with the preferred leader first.")
    private List<Integer> to = new ArrayList<>();

    @Option(names = "--from", paramLabel = "ID", description = "The broker to move the replica from. Requires --onto.")
    private Optional<Integer> from = Optional.empty();

    @Option(names = "--onto", paramLabel = "ID", description = "The broker to move the replica to. Requires --from.")
    private Optional<Integer> onto = Optional.empty();

    @Option(names = "--wait", description = "Wait until the moves complete, and print their progress.")
    private boolean wait;

    @Override
    protected void check() {
        if (to.isEmpty() == from.isEmpty() || from.isPresent() != onto.isPresent()) {
            throw CliException.usage("specify either --to, or --from and --onto");
        }
    }

    @Override
    protected void run(OperatorClient client) {
        ShardView view = ShardView.take(client, 0);
        List<ShardMove> moves = new ArrayList<>();
        for (ShardImage shard : view.shards(ids)) {
            moves.add(new ShardMove(shard.id(), target(shard)));
        }
        report(client.submit(new MoveShards(moves)));
        if (hasFailed()) {
            return;
        }
        moves.forEach(move -> print(Fields.of("shard", move.shardId()).with("to", move.replicas())));
        if (wait) {
            ShardView.awaitMoves(this, client, ids);
        }
    }

    private List<Integer> target(ShardImage shard) {
        if (from.isEmpty()) {
            return to;
        }
        if (!shard.target().contains(from.get())) {
            throw CliException.failed("shard " + shard.id() + " has no replica on broker " + from.get());
        }
        return shard.target().stream()
                .map(id -> id.equals(from.get()) ? onto.orElseThrow() : id)
                .toList();
    }
}
