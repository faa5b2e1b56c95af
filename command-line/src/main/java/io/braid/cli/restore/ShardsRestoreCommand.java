package io.braid.cli.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description =
                "Refill the empty partitions of lost shards from a restore point. Their clients wait meanwhile. With --to, copy the partitions to new topics instead.")
public final class ShardsRestoreCommand extends StartRestoreCommand {
    @Parameters(paramLabel = "SHARD", arity = "1..*", description = "The shard ids, as shown by 'braid shards list'.")
    private List<Integer> ids = new ArrayList<>();

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Restore only this topic.")
    private String topic;

    @Override
    Optional<String> topic() {
        return Optional.ofNullable(topic);
    }

    @Override
    List<Integer> shards() {
        return ids;
    }
}
