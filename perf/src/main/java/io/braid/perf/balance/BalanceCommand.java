package io.braid.perf.balance;

import picocli.CommandLine.Command;

/** The {@code braid perf balance} command group. */
@Command(
        name = "balance",
        mixinStandardHelpOptions = true,
        description = "Start nodes, unbalance them, and observe the automatic balancer.",
        subcommands = {HotCommand.class, JoinCommand.class})
public final class BalanceCommand {}
