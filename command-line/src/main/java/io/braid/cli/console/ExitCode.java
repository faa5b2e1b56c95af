package io.braid.cli.console;

/** What the process tells its caller. */
public final class ExitCode {

    public static final int DONE = 0;
    public static final int FAILED = 1;
    /** Wrong command line or configuration. */
    public static final int USAGE = 2;

    private ExitCode() {}
}
