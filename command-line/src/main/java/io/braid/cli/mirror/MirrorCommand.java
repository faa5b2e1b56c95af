package io.braid.cli.mirror;

import picocli.CommandLine.Command;

/** The {@code braid mirror} command group. */
@Command(
        name = "mirror",
        description = "Copy topics from Kafka or another Braid cluster with the same offsets, and promote the copies.",
        subcommands = {
            MirrorPlanCommand.class,
            MirrorCreateCommand.class,
            MirrorListCommand.class,
            MirrorStatusCommand.class,
            MirrorVerifyCommand.class,
            MirrorPromoteCommand.class,
            MirrorAlterCommand.class,
            MirrorPauseCommand.Pause.class,
            MirrorPauseCommand.Resume.class,
            MirrorDeleteCommand.class
        })
public final class MirrorCommand {}
