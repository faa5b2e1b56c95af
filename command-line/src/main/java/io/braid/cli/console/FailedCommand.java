package io.braid.cli.console;

/** Reports the failure of a command and chooses its exit code. */
public final class FailedCommand {

    private FailedCommand() {}

    public static int onOutOfMemory(Console console) {
        console.error("out of memory with a heap of " + (Runtime.getRuntime().maxMemory() >> 20)
                + " MB; set a larger one, such as BRAID_JVM_OPTS=-Xmx1g");
        return ExitCode.FAILED;
    }

    /** Prints the failure in one line and returns the exit code. */
    public static int exitCode(Console console, Exception e) {
        if (Failure.root(e) instanceof OutOfMemoryError) {
            return onOutOfMemory(console);
        }
        if (e instanceof OutputClosedException) {
            return ExitCode.DONE;
        }
        if (e instanceof CliException cli) {
            cli.problems().forEach(console::error);
            return cli.exitCode();
        }
        console.error(Failure.oneLine(e));
        return Failure.isConfigError(e) ? ExitCode.USAGE : ExitCode.FAILED;
    }
}
