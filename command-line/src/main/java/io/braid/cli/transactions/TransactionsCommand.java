package io.braid.cli.transactions;

import picocli.CommandLine.Command;

/** The {@code braid transactions} command group. */
@Command(
        name = "transactions",
        description = "List, describe and abort transactions.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {TransactionsListCommand.class, TransactionsDescribeCommand.class, TransactionsAbortCommand.class
        })
public final class TransactionsCommand {
    private TransactionsCommand() {}
}
