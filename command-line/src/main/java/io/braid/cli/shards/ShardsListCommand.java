package io.braid.cli.shards;

import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.cli.operator.ShardView;
import io.braid.image.placement.ShardImage;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List shards with their leader, replicas, ISR and size.")
final class ShardsListCommand extends OperatorCommand {
    @Option(names = "--broker", paramLabel = "ID", description = "Only shards with a replica on this broker.")
    private Optional<Integer> broker = Optional.empty();

    @Option(names = "--moving", description = "Only shards that are being moved, with their progress.")
    private boolean moving;

    @Option(
            names = "--sample",
            paramLabel = "SECONDS",
            description = "Measure write rates and the remaining time of moves over SECONDS.")
    private Duration sample = Duration.ZERO;

    @Override
    protected void run(OperatorClient client) {
        ShardView view = ShardView.take(client, Math.max(0, sample.toMillis()));
        view.caveat().ifPresent(console::error);
        view.image().shards().stream()
                .filter(shard -> broker.isEmpty() || shard.replicas().contains(broker.get()))
                .filter(shard -> !moving || shard.moving())
                .map((ShardImage shard) -> view.line(shard))
                .forEach(this::printRow);
    }
}
