package io.braid.cli.console;

import java.util.Locale;

/**
 * A progress counter on standard error. It appears only on a terminal and only after one second, is updated in place,
 * and is cleared on close. Confined to one thread.
 */
public final class Progress implements AutoCloseable {
    /** The system property in which {@code bin/braid} lists the file descriptors (0, 1, 2) that are terminals. */
    static final String TERMINALS = "braid.terminals";

    private static final long INTERVAL_NS = 1_000_000_000;

    private final Console console;
    private final boolean shown;
    private final String description;
    private long nextNs = System.nanoTime() + INTERVAL_NS;
    private long count;
    private boolean written;

    private Progress(Console console, boolean shown, String description) {
        this.console = console;
        this.shown = shown;
        this.description = description;
    }

    /** Creates a counter for a command that prints as it runs. It is hidden if standard output is a terminal. */
    public static Progress ofOutput(Console console, String what) {
        return new Progress(console, isTerminal(2) && !isTerminal(1), what);
    }

    /** Creates a counter for a command that prints nothing while it works. */
    public static Progress ofWork(Console console, String description) {
        return new Progress(console, isTerminal(2), description);
    }

    /** Returns whether the standard stream with this descriptor is a terminal. */
    public static boolean isTerminal(int descriptor) {
        return System.getProperty(TERMINALS, "").contains(Integer.toString(descriptor));
    }

    /** Adds to the number of completed items. */
    public void add(long more) {
        count += more;
        if (shown && System.nanoTime() - nextNs >= 0) {
            nextNs = System.nanoTime() + INTERVAL_NS;
            written = true;
            console.err().print(String.format(Locale.ROOT, "\r\u001b[K%,d %s", count, description));
            console.err().flush();
        }
    }

    /** Clears the line. */
    @Override
    public void close() {
        if (written) {
            written = false;
            console.err().print("\r\u001b[K");
            console.err().flush();
        }
    }
}
