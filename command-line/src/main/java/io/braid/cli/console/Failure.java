package io.braid.cli.console;

import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.TimeoutException;

/** Formats exceptions as one-line messages. */
public final class Failure {

    private Failure() {}

    /** Returns the error without the exceptions that futures wrap around it. */
    public static Throwable root(Throwable error) {
        Throwable root = error;
        while ((root instanceof ExecutionException || root instanceof CompletionException) && root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    /** Returns whether the Kafka client rejected one of its properties. */
    static boolean isConfigError(Throwable error) {
        Throwable root = root(error);
        return root instanceof ConfigException || root.getCause() instanceof ConfigException;
    }

    public static String oneLine(Throwable error) {
        Throwable root = root(error);
        if (root instanceof TimeoutException) {
            return "the broker did not respond in time: " + root.getMessage();
        }
        if (root instanceof NoSuchFileException) { // the message is only the file name
            return root.getMessage() + ": no such file or directory";
        }
        if (root instanceof AccessDeniedException) {
            return root.getMessage() + ": permission denied";
        }
        StringBuilder text =
                new StringBuilder(root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage());
        Throwable cause = root.getCause();
        if (cause != null && cause.getMessage() != null && text.indexOf(cause.getMessage()) < 0) {
            text.append(": ").append(cause.getMessage());
        }
        return text.toString();
    }
}
