package io.braid.cli.shards;

import io.braid.cli.restore.ShardsRestoreCommand;
import picocli.CommandLine.Command;

/** The {@code braid shards} command group. */
@Command(
        name = "shards",
        description = "List, move and balance shards, and elect their leaders.",
        subcommands = {
            ShardsListCommand.class,
            ShardsDescribeCommand.class,
            ShardsReplicasCommand.class,
            ShardsMoveCommand.class,
            ShardsBalanceCommand.class,
            ShardsDrainCommand.class,
            ShardsElectCommand.class,
            ShardsThrottleCommand.class,
            ShardsRestoreCommand.class
        })
public final class ShardsCommand {}
