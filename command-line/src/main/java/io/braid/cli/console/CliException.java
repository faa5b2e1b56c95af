package io.braid.cli.console;

import java.util.List;

/** A failure whose message is shown to the user verbatim, in one line and without a stack trace. */
public final class CliException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int exitCode;
    private transient List<String> problems = List.of(String.valueOf(getMessage()));

    private CliException(int exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    /** Creates an exception for a failed operation. */
    public static CliException failed(String message) {
        return new CliException(ExitCode.FAILED, message, null);
    }

    /** Creates an exception for a failed operation. The message must explain {@code cause}. */
    public static CliException failed(String message, Throwable cause) {
        return new CliException(ExitCode.FAILED, message, cause);
    }

    /** Creates an exception for invalid arguments or configuration. */
    public static CliException usage(String message) {
        return new CliException(ExitCode.USAGE, message, null);
    }

    /** Creates an exception for a configuration with several problems, which are shown in separate lines. */
    public static CliException usage(List<String> problems) {
        CliException all = usage(String.join("; ", problems));
        all.problems = problems;
        return all;
    }

    List<String> problems() {
        return problems;
    }

    public int exitCode() {
        return exitCode;
    }
}
