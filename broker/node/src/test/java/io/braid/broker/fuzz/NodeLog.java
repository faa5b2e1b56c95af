package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a node's output, reports errors and stack traces as findings, and keeps the last lines. Runs on its own thread. */
final class NodeLog implements Runnable {
    private static final int TAIL_LINES = 12;
    private static final Pattern EVENT = Pattern.compile("logger=\\S+( event=\\w+)?");
    private static final Pattern EXCEPTION =
            Pattern.compile("(?m)^(?:Caused by: )?[a-z][\\w.]+\\.([\\w$]+(?:Exception|Error))");
    private static final Pattern FRAME = Pattern.compile("\tat io\\.braid\\.[a-z.]+([\\w$.<>]+)");

    private final BufferedReader output;
    private final Findings findings;
    private final CompletableFuture<String> readyLine = new CompletableFuture<>();
    private final BlockingQueue<Long> measurements = new LinkedBlockingQueue<>();
    private final Deque<String> tail = new ArrayDeque<>();
    private final StringBuilder entry = new StringBuilder();

    NodeLog(InputStream output, Findings findings) {
        this.output = new BufferedReader(new InputStreamReader(output, UTF_8));
        this.findings = findings;
    }

    /** Completes with the node's ready line, or exceptionally if the node exits first. */
    CompletableFuture<String> readyLine() {
        return readyLine;
    }

    /** Returns the results of the {@link NodeProbe}. */
    BlockingQueue<Long> measurements() {
        return measurements;
    }

    synchronized String tail() {
        return String.join("\n", tail);
    }

    @Override
    public void run() {
        try {
            for (String line; (line = output.readLine()) != null; ) {
                onLine(line);
                if (!output.ready()) { // the node writes an entry and its stack trace with one call
                    checkEntry();
                }
            }
        } catch (IOException e) {
            findings.add("the node's log is unreadable", e);
        }
        checkEntry();
        readyLine.completeExceptionally(new IOException("the node exited before it was ready:\n" + tail()));
    }

    private void onLine(String line) {
        int probe = line.indexOf(NodeProbe.PREFIX); // it can interrupt a long log line
        if (probe >= 0) {
            measurements.add(Long.parseLong(line.substring(probe + NodeProbe.PREFIX.length())));
            return;
        }
        if (line.startsWith("braid ready ")) {
            readyLine.complete(line);
        } else if (line.startsWith("time=")) {
            checkEntry();
        }
        entry.append(line).append('\n');
        synchronized (this) {
            if (tail.size() == TAIL_LINES) {
                tail.removeFirst();
            }
            tail.addLast(line);
        }
    }

    private void checkEntry() {
        String text = entry.toString();
        entry.setLength(0);
        if (text.startsWith(" level=ERROR ", text.indexOf(' ')) || text.contains("\n\tat ")) {
            Matcher event = EVENT.matcher(text);
            findings.add("the node logged " + (event.find() ? event.group() + " " : "") + origin(text), text);
        }
    }

    /** Returns the exception class and the first frame of Braid's code in a stack trace. */
    static String origin(String trace) {
        String cause = trace.substring(Math.max(0, trace.lastIndexOf("Caused by: ")));
        Matcher exception = EXCEPTION.matcher(cause);
        Matcher frame = FRAME.matcher(cause);
        return (exception.find() ? exception.group(1) : "") + (frame.find() ? " at " + frame.group(1) : "");
    }
}
