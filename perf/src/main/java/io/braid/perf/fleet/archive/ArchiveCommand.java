package io.braid.perf.fleet.archive;

import picocli.CommandLine.Command;

/** {@code braid perf archive}, with one subcommand per benchmark. */
@Command(
        name = "archive",
        mixinStandardHelpOptions = true,
        description = "Benchmark tiered storage.",
        subcommands = {
            CapacityCommand.class,
            ReadsCommand.class,
            UploadCommand.class,
            SizeCommand.class,
            ReplaceCommand.class,
            RestoreTopicCommand.class,
            EraseCommand.class
        })
public final class ArchiveCommand {}
