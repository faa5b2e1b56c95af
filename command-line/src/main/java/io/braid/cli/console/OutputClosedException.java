package io.braid.cli.console;

import java.io.IOException;

/** Signals that standard output was closed, as in {@code braid consume T | head}. The command exits quietly. */
public final class OutputClosedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public OutputClosedException(IOException cause) {
        super("standard output is closed: " + cause.getMessage(), cause);
    }
}
