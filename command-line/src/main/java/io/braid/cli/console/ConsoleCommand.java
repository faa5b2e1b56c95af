package io.braid.cli.console;

import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Base class of commands: provides the console, and keeps the exit code. Confined to one thread. */
public abstract class ConsoleCommand implements Callable<Integer> {
    protected Console console;
    private int exitCode = ExitCode.DONE;

    /** Prepares the command before its arguments are parsed. */
    public void attach(Console console, CommandLine line) {
        this.console = console;
    }

    /** Runs the command. It succeeds unless it throws or reports a failure. */
    protected abstract void run() throws Exception;

    @Override
    public Integer call() throws Exception {
        run();
        return exitCode;
    }

    /** Prints a problem on standard error. The command continues, and then exits with a failure. */
    protected final void fail(String problem) {
        console.error(problem);
        exitWith(ExitCode.FAILED);
    }

    protected final void failUnless(boolean succeeded) {
        exitWith(succeeded ? ExitCode.DONE : ExitCode.FAILED);
    }

    /** Sets the exit code, unless a worse one is set. */
    protected final void exitWith(int code) {
        exitCode = Math.max(exitCode, code);
    }

    protected final boolean hasFailed() {
        return exitCode != ExitCode.DONE;
    }
}
