package io.braid.cli.console;

import io.braid.protocol.text.ControlCharacters;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The three standard streams. Text is written in UTF-8 regardless of the locale. Much of it comes from clients (group
 * ids, user names, config values), so control characters are always escaped.
 *
 * @param out the buffered standard output; a command flushes it when the reader may be waiting
 */
public record Console(InputStream in, OutputStream out, PrintStream err) {

    private static final int BUFFER_BYTES = 1 << 16;

    public static Console ofProcess() {
        return new Console(
                new FileInputStream(FileDescriptor.in),
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES),
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
    }

    /** Returns the interactive terminal, or empty if standard input is redirected. */
    public static Optional<java.io.Console> terminal() {
        return Progress.isTerminal(0) ? Optional.ofNullable(System.console()) : Optional.empty();
    }

    /** Writes a line to standard output. */
    public void line(String text) {
        write((ControlCharacters.escape(text) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Writes part of a line to standard output. */
    public void text(String text) {
        write(ControlCharacters.escape(text).getBytes(StandardCharsets.UTF_8));
    }

    /** Writes bytes to standard output unchanged. The caller must escape them for a terminal. */
    public void write(byte[] bytes) {
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw new OutputClosedException(e);
        }
    }

    public void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw new OutputClosedException(e);
        }
    }

    /** Writes a line to standard error. */
    public void error(String text) {
        err.println("braid: " + ControlCharacters.escape(text.replaceAll("\\s*[\\r\\n]+\\s*", "; ")));
    }
}
