package io.braid.cli.topics;

import io.braid.cli.consume.KeysCommand;
import io.braid.cli.restore.TopicsRestoreCommand;
import io.braid.cli.restore.TopicsRestoresCommand;
import picocli.CommandLine.Command;

/** The {@code braid topics} command group. */
@Command(
        name = "topics",
        description = "Create, list, describe, alter, move, trim, delete and restore topics.",
        subcommands = {
            TopicsCreateCommand.class,
            TopicsListCommand.class,
            TopicsDescribeCommand.class,
            KeysCommand.class,
            TopicsUsageCommand.class,
            TopicsDeleteCommand.class,
            TopicsAlterCommand.class,
            TopicsMoveCommand.class,
            TopicsMovesCommand.class,
            TopicsTrimCommand.class,
            TopicsRestoreCommand.class,
            TopicsRestoresCommand.class
        })
public final class TopicsCommand {}
