package io.braid.cli.shards;

import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.ShardView;
import io.braid.image.placement.ShardImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "describe", description = "Show shards with their write rates and the progress of any move.")
final class ShardsDescribeCommand extends OperatorCommand {
    @Parameters(paramLabel = "SHARD", arity = "1..*", description = "The shard ids, as shown by 'braid shards list'.")
    private List<Integer> ids = new ArrayList<>();

    @Option(names = "--sample", paramLabel = "SECONDS", description = "Measure write rates over SECONDS. Default: 1.")
    private Duration sample = Duration.ofSeconds(1);

    @Override
    protected void run(OperatorClient client) {
        ShardView view = ShardView.take(client, Math.max(1000, sample.toMillis()));
        view.caveat().ifPresent(console::error);
        for (ShardImage shard : view.shards(ids)) {
            print(view.line(shard));
        }
    }
}
