package io.braid.cli.restore;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description =
                "Restore topics from a restore point, with their offsets and configuration. The restore continues if you stop the command.")
public final class TopicsRestoreCommand extends StartRestoreCommand {
    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "The topic's name in the restore point.")
    private String topic;

    @Override
    Optional<String> topic() {
        return Optional.ofNullable(topic);
    }

    @Override
    List<Integer> shards() {
        return List.of();
    }
}
