package io.braid.chaos;

/** The entry point of {@code braid chaos}. */
public final class Main {

    private Main() {}

    /** Runs the command and exits with 0 on success, 1 on an anomaly or failure, or 2 on a usage error. */
    public static void main(String[] arguments) {
        System.exit(io.braid.perf.Main.commandLine(new ChaosCommand()).execute(arguments));
    }
}
