package io.braid.cli.operator;

/** Signals that the cluster has rejected an operator request, or has not responded. The message has one line. */
public final class OperatorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OperatorException(String message) {
        super(message);
    }

    public OperatorException(String message, Throwable cause) {
        super(message, cause);
    }
}
