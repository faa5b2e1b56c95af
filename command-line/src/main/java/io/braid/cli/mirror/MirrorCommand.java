package io.braid.cli.mirror;

import io.braid.cli.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid mirror} command group. */
@Command(
        name = "mirror",
        description = "Copy topics from Kafka or another Braid cluster with the same offsets, and promote the copies.",
        synopsisSubcommandLabel = "COMMAND")
public final class MirrorCommand {

    private MirrorCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new MirrorCommand())
                .addSubcommand(new MirrorPlanCommand(console))
                .addSubcommand(new MirrorCreateCommand(console))
                .addSubcommand(new MirrorListCommand(console))
                .addSubcommand(new MirrorStatusCommand(console))
                .addSubcommand(new MirrorVerifyCommand(console))
                .addSubcommand(new MirrorPromoteCommand(console))
                .addSubcommand(new MirrorAlterCommand(console))
                .addSubcommand(new MirrorPauseCommand.Pause(console))
                .addSubcommand(new MirrorPauseCommand.Resume(console))
                .addSubcommand(new MirrorDeleteCommand(console));
    }
}
