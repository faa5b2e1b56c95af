package io.braid.cli.transactions;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The group of commands on transactions. */
@Command(
        name = "transactions",
        description = "Lists, describes and aborts transactions.",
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
