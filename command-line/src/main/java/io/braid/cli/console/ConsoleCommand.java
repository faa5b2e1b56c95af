package io.braid.cli.console;

import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Base class of commands: provides the console, prints results, and keeps the exit code. Confined to one thread. */
public abstract class ConsoleCommand implements Callable<Integer> {
    protected Console console;
    protected Table table;
    private boolean failed;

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
        return failed ? ExitCode.FAILED : ExitCode.DONE;
    }

    /** Returns whether the user has passed {@code --json}. */
    protected boolean json() {
        return false;
    }

    /** Prints one object as JSON or as {@code key=value} pairs. */
    public final void print(Map<String, ?> fields) {
        print(fields, Fields.text(fields));
    }

    /** Prints a result: the fields with {@code --json}, and otherwise the text. */
    public final void print(Map<String, ?> fields, String text) {
        console.line(json() ? Json.of(fields) : text);
    }

    /** Prints a result that has further lines of text, which are indented. */
    protected final void print(Map<String, ?> fields, String text, List<String> details) {
        print(fields, text);
        if (!json()) {
            details.forEach(line -> console.line("  " + line));
        }
    }

    /** Prints the outcome of a command, as in "created orders". */
    protected final void printOutcome(String outcome, Fields fields, String subject) {
        print(fields.with("outcome", outcome), outcome + " " + subject);
    }

    /** Prints the outcome of a change, as in "deleted orders" or "would delete orders". */
    protected final void printChange(DryRun dryRun, String planned, String done, Fields fields, String subject) {
        print(fields.with("outcome", dryRun.outcome(done)), dryRun.verb(planned, done) + " " + subject);
    }

    public final void printRow(Map<String, ?> fields) {
        printRow(fields, Fields.text(fields));
    }

    /** Prints an entry of a list: as JSON, as a table row for a person, or as the text for a script. */
    protected final void printRow(Map<String, ?> fields, String text) {
        if (!json() && Table.isWanted()) {
            table.add(fields);
        } else {
            print(fields, text);
        }
    }

    public final void flush() {
        table.end();
        console.flush();
    }

    /** Prints a problem on standard error. The command continues, and then exits with a failure. */
    protected final void fail(String problem) {
        console.error(problem);
        failed = true;
    }

    protected final void failUnless(boolean succeeded) {
        failed |= !succeeded;
    }

    protected final boolean hasFailed() {
        return failed;
    }
}
