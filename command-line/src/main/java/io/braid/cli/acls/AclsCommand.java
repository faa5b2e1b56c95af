package io.braid.cli.acls;

import picocli.CommandLine.Command;

/** The {@code braid acls} command group. */
@Command(
        name = "acls",
        description = "Create, list and delete ACLs.",
        subcommands = {AclsCreateCommand.class, AclsListCommand.class, AclsDeleteCommand.class})
public final class AclsCommand {}
