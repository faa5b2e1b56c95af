package io.braid.cli.shards;

import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.ShardView;
import io.braid.controller.Command.MoveShards;
import io.braid.controller.Command.ShardMove;
import io.braid.controller.balance.BalancePlan;
import io.braid.controller.balance.BrokerLoad;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** Base class of the commands that compute a plan, print it, and execute it unless {@code --dry-run} is set. */
abstract class PlanCommand extends OperatorCommand {
    @Option(names = "--dry-run", description = "Print the plan without executing it.")
    private boolean dryRun;

    @Option(names = "--wait", description = "Wait until the moves complete, and print their progress.")
    private boolean wait;

    boolean waits() {
        return wait && !dryRun;
    }

    boolean dryRun() {
        return dryRun;
    }

    void execute(OperatorClient client, ShardView view, BalancePlan plan) {
        for (ShardMove move : plan.moves()) {
            ShardImage shard = view.image().shard(move.shardId()).orElseThrow();
            print(Fields.of("shard", shard.id())
                    .with("from", shard.target())
                    .with("to", move.replicas())
                    .with("bytes", view.bytes(shard)));
        }
        new TreeMap<>(plan.after())
                .forEach((broker, after) -> print(broker(plan.before().get(broker), broker, after)));
        print(Fields.of("moves", plan.moves().size())
                .with("bytes-to-move", plan.bytesToMove())
                .with("lower-bound", plan.lowerBoundBytes())
                .with("dry-run", dryRun));
        plan.stuck().forEach(this::fail);
        if (dryRun || plan.moves().isEmpty()) {
            return;
        }
        report(client.submit(new MoveShards(plan.moves())));
        if (wait) {
            ShardView.awaitMoves(
                    this, client, plan.moves().stream().map(ShardMove::shardId).toList());
        }
    }

    private static Map<String, Object> broker(BrokerLoad before, int id, BrokerLoad after) {
        return Fields.of("broker", id)
                .with("bytes", before.bytes())
                .with("bytes-after", after.bytes())
                .with("bytes-per-second", Math.round(before.bytesPerSecond()))
                .with("bytes-per-second-after", Math.round(after.bytesPerSecond()))
                .with("replicas", before.replicas())
                .with("replicas-after", after.replicas())
                .with("leads", before.preferred())
                .with("leads-after", after.preferred());
    }
}
