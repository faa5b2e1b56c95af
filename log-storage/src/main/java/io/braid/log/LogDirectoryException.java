package io.braid.log;

/** Thrown when a log directory cannot be used. The message is a single line meant for the operator. */
public class LogDirectoryException extends Exception {
    private static final long serialVersionUID = 1L;

    public LogDirectoryException(String message) {
        super(message);
    }

    public LogDirectoryException(String message, Throwable cause) {
        super(message, cause);
    }
}
