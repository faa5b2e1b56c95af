package io.braid.perf.measure;

import picocli.CommandLine.Option;

/** The durations of a warm-up and the measurement that follows it; a picocli mixin. */
public final class Timing {
    @Option(names = "--seconds", description = "Measurement time.")
    public int seconds;

    @Range(min = 0)
    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Warm-up time before each measurement.")
    public int warmUpSeconds;

    /** Sets the defaults. */
    public Timing(int warmUpSeconds, int seconds) {
        this.warmUpSeconds = warmUpSeconds;
        this.seconds = seconds;
    }
}
