package io.braid.cli.acls;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The group of commands on ACLs. */
@Command(
        name = "acls",
        description = "Creates, lists and deletes ACLs: who may do what with which topics, groups and so on.",
        synopsisSubcommandLabel = "COMMAND")
public final class AclsCommand {
    private AclsCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new AclsCommand())
                .addSubcommand(new AclsCreateCommand(console))
                .addSubcommand(new AclsListCommand(console))
                .addSubcommand(new AclsDeleteCommand(console));
    }
}
