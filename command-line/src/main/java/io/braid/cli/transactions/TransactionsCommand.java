package io.braid.cli.transactions;

import picocli.CommandLine.Command;

/** The {@code braid transactions} command group. */
@Command(
        name = "transactions",
        description = "List, describe and abort transactions.",
        subcommands = {TransactionsListCommand.class, TransactionsDescribeCommand.class, TransactionsAbortCommand.class
        })
public final class TransactionsCommand {}
