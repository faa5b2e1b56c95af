package io.braid.cli.shards;

import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.ShardView;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "replicas",
        description = {
            "Show what each replica of a shard holds.",
            "The newest log has the highest last epoch, and then the highest end. The end grows by one for each record."
        })
final class ShardsReplicasCommand extends OperatorCommand {
    @Parameters(paramLabel = "SHARD", arity = "1..*", description = "The shard ids, as shown by 'braid shards list'.")
    private List<Integer> ids = new ArrayList<>();

    @Override
    protected void run(OperatorClient client) {
        ShardView view = ShardView.take(client, 0);
        for (ShardImage shard : view.shards(ids)) {
            ReplicaLogs logs = new ReplicaLogs(shard, view.now());
            shard.replicas().forEach(broker -> printRow(logs.line(broker)));
        }
    }
}
