package io.braid.log.disk;

import java.nio.charset.Charset;
import java.util.Optional;
import jnr.ffi.Pointer;

/**
 * Recognizes errors of the operating system. The JDK reports them only by the C library's message, which Linux translates
 * into the language of the process. Thread-safe.
 */
public enum SystemError {
    NO_SPACE(28, "No space left"),
    QUOTA_EXCEEDED(122, "quota exceeded"),
    ADDRESS_IN_USE(98, "already in use"),
    ADDRESS_NOT_AVAILABLE(99, "assign requested address");

    private final int linuxErrno;
    private final String english;

    SystemError(int linuxErrno, String english) {
        this.linuxErrno = linuxErrno;
        this.english = english;
    }

    /** Returns whether this error caused the exception. */
    public boolean matches(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains(english)
                || Translations.of(linuxErrno).filter(message::contains).isPresent();
    }

    /** The required function of the C library. */
    public interface Messages {
        Pointer strerror(int errno);
    }

    /** Loads native code on first use. */
    private static final class Translations {
        private static final int MAX_BYTES = 256;
        private static final Optional<Messages> MESSAGES = CLibrary.bind(Messages.class, c -> c.strerror(0));

        static Optional<String> of(int errno) {
            // The JDK decodes the messages with this charset, which is not always the default.
            Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
            return MESSAGES.map(c -> c.strerror(errno).getString(0, MAX_BYTES, charset));
        }
    }
}
