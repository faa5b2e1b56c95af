package io.braid.cli.shards;

import io.braid.cli.console.Console;
import io.braid.cli.restore.ShardsRestoreCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid shards} command group. */
@Command(
        name = "shards",
        description = "List, move and balance shards, and elect their leaders.",
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false)
public final class ShardsCommand {
    private ShardsCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new ShardsCommand())
                .addSubcommand(new ShardsListCommand(console))
                .addSubcommand(new ShardsDescribeCommand(console))
                .addSubcommand(new ShardsMoveCommand(console))
                .addSubcommand(new ShardsBalanceCommand(console))
                .addSubcommand(new ShardsDrainCommand(console))
                .addSubcommand(new ShardsElectCommand(console))
                .addSubcommand(new ShardsThrottleCommand(console))
                .addSubcommand(new ShardsRestoreCommand(console));
    }
}
