package io.braid.cli.console;

/** What is printed when a command fails, and the exit code for it. */
public final class FailedCommand {

    private FailedCommand() {}

    public static int onFullHeap(Console console) {
        console.error("this takes more memory than the " + (Runtime.getRuntime().maxMemory() >> 20)
                + " MB that there are: BRAID_JVM_OPTS=-Xmx1g gives it more");
        return ExitCode.FAILED;
    }

    /** Tells of a failure in one line. */
    public static int exitCode(Console console, Exception e) {
        if (Failure.root(e) instanceof OutOfMemoryError) {
            return onFullHeap(console);
        }
        if (e instanceof OutputClosedException) {
            return ExitCode.DONE;
        }
        if (e instanceof CliException cli) {
            console.error(cli.getMessage());
            return cli.exitCode();
        }
        console.error(Failure.oneLine(e));
        return Failure.isWrongSetting(e) ? ExitCode.USAGE : ExitCode.FAILED;
    }
}
