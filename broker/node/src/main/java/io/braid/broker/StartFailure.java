package io.braid.broker;

import io.braid.broker.config.ConfigKey;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Optional;

/** Says in one line why a node did not start. Stateless. */
final class StartFailure {
    private StartFailure() {}

    /** The first line of a message; the exceptions of files say what is wrong by their class only. */
    static String reason(Throwable failure) {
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

    /** With the key that names a directory. */
    static String unusable(ConfigKey<?> key, Path directory, Throwable failure) {
        return key.name() + "=" + directory + " cannot be used: " + reason(failure);
    }
}
