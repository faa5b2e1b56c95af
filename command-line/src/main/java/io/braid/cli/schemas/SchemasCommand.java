package io.braid.cli.schemas;

import picocli.CommandLine.Command;

/** The {@code braid schemas} command group. */
@Command(
        name = "schemas",
        description = "Register, compare and import the schemas of the built-in registry.",
        subcommands = {
            SchemasListCommand.class,
            SchemasShowCommand.class,
            SchemaFileCommand.Register.class,
            SchemaFileCommand.Check.class,
            SchemasDiffCommand.class,
            SchemasDeleteCommand.class,
            SettingCommand.Compatibility.class,
            SettingCommand.Mode.class,
            SchemasImportCommand.class
        })
public final class SchemasCommand {}
