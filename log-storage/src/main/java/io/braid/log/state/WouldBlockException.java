package io.braid.log.state;

import java.io.IOException;

/** Ends a lookup that must not wait for the disk. A normal reader can repeat it. */
public final class WouldBlockException extends IOException {
    private static final long serialVersionUID = 1;

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
