package io.braid.cli.console;

import io.braid.protocol.json.Json;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Base class of commands: provides the console, and keeps the exit code. Confined to one thread. */
public abstract class ConsoleCommand implements Callable<Integer> {
    protected Console console;
    protected Table table;
    private int exitCode = ExitCode.DONE;

    /** Prepares the command before its arguments are parsed. */
    public void attach(Console console, CommandLine line) {
        this.console = console;
        this.table = new Table(console);
    }

    /** Runs the command. It succeeds unless it throws or reports a failure. */
    protected abstract void run() throws Exception;

    @Override
    public Integer call() throws Exception {
        try {
            run();
        } finally {
            table.end();
        }
        return exitCode;
    }

    /** Prints an entry of a list: as JSON, as a table row for a person, or as the text for a script. */
    protected final void printRow(boolean json, Map<String, ?> fields, String text) {
        if (!json && Table.isWanted()) {
            table.add(fields);
        } else {
            console.line(json ? Json.of(fields) : text);
        }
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
