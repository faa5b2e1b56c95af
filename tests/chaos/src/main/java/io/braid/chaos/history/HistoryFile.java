package io.braid.chaos.history;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Writes a history to a file. Thread-safe; lines appear in call order. */
public final class HistoryFile implements AutoCloseable {
    private final long startedNs = System.nanoTime();
    private final BufferedWriter out;
    private boolean closed;

    public HistoryFile(Path file) throws IOException {
        out = Files.newBufferedWriter(file, StandardCharsets.UTF_8);
    }

    /** Returns the milliseconds since this object was created, which is the time base of all operations. */
    public long nowMs() {
        return (System.nanoTime() - startedNs) / 1_000_000;
    }

    /** Writes a line. Does nothing after {@link #close}. */
    public void add(Op op) {
        write(HistoryFormat.line(op) + "\n");
    }

    private synchronized void write(String line) {
        try {
            if (!closed) {
                out.write(line);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the history", e);
        }
    }

    /** Adds a note with the current time. */
    public void note(Op.Note.Kind kind, String process, String text) {
        add(new Op.Note(nowMs(), kind, process, text));
    }

    /** Notes that the cluster or a client did not recover, which is an anomaly. */
    public void stuck(String process, String text) {
        note(Op.Note.Kind.STUCK, process, text);
    }

    /** Notes an error that a client library reported, which is not an anomaly. */
    public void error(String process, Throwable error) {
        note(Op.Note.Kind.ERROR, process, Errors.text(error));
    }

    /** Adds an event with the current time. */
    public void event(String process, String kind, Map<String, Object> fields) {
        add(new Op.Event(nowMs(), process, kind, fields));
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        out.close();
    }

    /** Returns the events of one process. Parses only the lines that mention it. */
    public static List<Op.Event> events(Path file, String process) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.filter(line -> line.contains(process))
                    .map(HistoryFormat::parse)
                    .filter(op ->
                            op instanceof Op.Event event && event.process().equals(process))
                    .map(Op.Event.class::cast)
                    .toList();
        }
    }

    /** Passes every operation in a file to the action. */
    public static void forEach(Path file, Consumer<Op> action) throws IOException {
        try (Stream<String> lines = Files.lines(file)) {
            lines.map(HistoryFormat::parse).forEachOrdered(action);
        }
    }
}
