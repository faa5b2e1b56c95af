package io.braid.cli.transactions;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid transactions} command group. */
@Command(
        name = "transactions",
        description = "List, describe and abort transactions.",
        synopsisSubcommandLabel = "COMMAND")
public final class TransactionsCommand {
    private TransactionsCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new TransactionsCommand())
                .addSubcommand(new TransactionsListCommand(console))
                .addSubcommand(new TransactionsDescribeCommand(console))
                .addSubcommand(new TransactionsAbortCommand(console));
    }
}
