package io.braid.log;

import java.nio.file.Path;

/** Thrown when the log directory is already open in this or another process. */
public final class LogDirectoryInUseException extends LogDirectoryException {
    private static final long serialVersionUID = 1L;

    LogDirectoryInUseException(Path directory) {
        super("log directory " + directory + " is in use by another node");
    }
}
