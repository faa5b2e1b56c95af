package io.braid.cli.console;

/** The exit codes of the process. */
public final class ExitCode {

    public static final int DONE = 0;
    public static final int FAILED = 1;
    /** Invalid arguments or configuration. */
    public static final int USAGE = 2;

    private ExitCode() {}
}
