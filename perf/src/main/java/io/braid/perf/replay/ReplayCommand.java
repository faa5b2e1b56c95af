package io.braid.perf.replay;

import picocli.CommandLine.Command;

/** {@code braid perf replay}: groups the loads that measure a broker without a client library. */
@Command(
        name = "replay",
        mixinStandardHelpOptions = true,
        description =
                "Measure a broker, or the machine's limit, with pre-encoded requests instead of a client library.",
        subcommands = {ReplayProduceCommand.class, ReplayConsumeCommand.class})
public final class ReplayCommand {}
