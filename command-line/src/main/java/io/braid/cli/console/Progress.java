package io.braid.cli.console;

import java.util.Locale;

/**
 * How far a command is, on a terminal and once it has taken a second: a line on standard error that is written over, and cleared in
 * the end. Confined to one thread.
 */
public final class Progress implements AutoCloseable {
    /** Which of the standard streams are terminals, as {@code bin/braid} finds them: the digits of their descriptors. */
    static final String TERMINALS = "braid.terminals";

    private static final long INTERVAL_NS = 1_000_000_000;

    private final Console console;
    private final boolean shown;
    private final String what;
    private long nextNs = System.nanoTime() + INTERVAL_NS;
    private long count;
    private boolean written;

    private Progress(Console console, boolean shown, String what) {
        this.console = console;
        this.shown = shown;
        this.what = what;
    }

    /** Of a command that prints while it goes on: nothing is to be said when somebody watches that. */
    public static Progress ofOutput(Console console, String what) {
        return new Progress(console, isTerminal(2) && !isTerminal(1), what);
    }

    /** Of a command that prints nothing meanwhile. */
    public static Progress ofWork(Console console, String what) {
        return new Progress(console, isTerminal(2), what);
    }

    /** Whether a standard stream, by its descriptor, is a terminal. */
    public static boolean isTerminal(int descriptor) {
        return System.getProperty(TERMINALS, "").contains(Integer.toString(descriptor));
    }

    /** So many more are done. */
    public void add(long more) {
        count += more;
        if (shown && System.nanoTime() - nextNs >= 0) {
            nextNs = System.nanoTime() + INTERVAL_NS;
            written = true;
            console.err().print(String.format(Locale.ROOT, "\r\u001b[K%,d %s", count, what));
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
