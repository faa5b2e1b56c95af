package io.braid.log.keys;

import java.io.IOException;

/** Rejects a lookup because the index does not have all records of the topic yet. Retriable. */
public final class KeyIndexBuildingException extends IOException {
    private static final long serialVersionUID = 1;

    private final int percent;

    public KeyIndexBuildingException(int percent) {
        super("the key index is being built and is " + percent + "% complete");
        this.percent = percent;
    }

    /** Returns the progress, from 0 to 99. */
    public int percent() {
        return percent;
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
