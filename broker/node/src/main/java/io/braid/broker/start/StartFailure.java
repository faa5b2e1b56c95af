package io.braid.broker.start;

import io.braid.broker.config.value.ConfigKey;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Optional;

/** Formats one-line explanations of startup failures. */
public final class StartFailure {
    private StartFailure() {}

    /**
     * Returns the first line of the message, or the file and cause for a file system exception, whose class may be the
     * only indication of the cause.
     */
    public static String reason(Throwable failure) {
        String message = Optional.ofNullable(failure.getMessage()).orElse("");
        if (failure instanceof FileSystemException file) {
            return file.getFile() + ": " + reason(file);
        }
        return message.lines().findFirst().filter(line -> !line.isBlank()).orElseGet(failure::toString);
    }

    private static String reason(FileSystemException failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof NotDirectoryException) {
            return "not a directory";
        }
        return Optional.ofNullable(failure.getReason())
                .orElseGet(() -> failure.getClass().getSimpleName());
    }

    /** Explains why a directory is unusable, including the key that configures it. */
    public static String unusable(ConfigKey<?> key, Path directory, Throwable failure) {
        return key.name() + "=" + directory + " cannot be used: " + reason(failure);
    }
}
