package io.braid.cli.console;

import io.braid.broker.operations.Estimate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Asks a user at a terminal to confirm a change that deletes or replays records; a picocli mixin. */
public final class Confirmation {
    /** The system property that {@code bin/braid} sets if a script runs it on a terminal. */
    static final String SCRIPT = "braid.script";

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean given;

    public boolean isGiven() {
        return given;
    }

    /** Returns false in scripts, and if a redirected stream would hide the question or the response. */
    public boolean isNeeded() {
        return !given
                && !Boolean.getBoolean(SCRIPT)
                && Progress.isTerminal(0)
                && Progress.isTerminal(1)
                && Progress.isTerminal(2);
    }

    /** Estimates a change only if there is a user to ask, and asks only if the change is destructive. */
    public void requireIfDestructive(Console console, Supplier<Estimate> effect) {
        Estimate estimate = isNeeded() ? effect.get() : Estimate.NONE;
        if (estimate.destructive()) {
            require(console, estimate.text());
        }
    }

    /**
     * Shows the effect of a change, which continues "This ...", and waits for the user's response.
     *
     * @throws CliException if the user declines
     */
    public void require(Console console, String effect) {
        if (isNeeded() && !ask(console, "This " + effect + ".")) {
            throw CliException.failed("nothing was changed");
        }
    }

    /** Prints a question, and returns whether the next line of input is "yes". */
    public static boolean ask(Console console, String question) {
        console.flush();
        console.err().print(question + " Type yes to confirm: ");
        console.err().flush();
        try {
            StringBuilder response = new StringBuilder();
            for (int next = console.in().read();
                    next >= 0 && next != '\n';
                    next = console.in().read()) {
                response.append((char) next);
            }
            return response.toString().strip().equalsIgnoreCase("yes");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
