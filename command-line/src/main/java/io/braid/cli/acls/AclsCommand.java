package io.braid.cli.acls;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid acls} command group. */
@Command(name = "acls", description = "Create, list and delete ACLs.", synopsisSubcommandLabel = "COMMAND")
public final class AclsCommand {
    private AclsCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new AclsCommand())
                .addSubcommand(new AclsCreateCommand(console))
                .addSubcommand(new AclsListCommand(console))
                .addSubcommand(new AclsDeleteCommand(console));
    }
}
