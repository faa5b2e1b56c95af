package io.braid.broker.fuzz;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Collects violations, grouped by signature, and attributes them to the input that was sent last. Thread-safe. */
final class Findings {
    private static final int RECENT_INPUTS = 3;
    private static final int MAX_DISTINCT = 500;

    /** An input that takes this long is printed. It is not a finding, because the machine may be overloaded. */
    private static final int SLOW_SECONDS = 3;

    private record Input(long caseNumber, Supplier<String> description, long sentNs) {}

    private final long seed;
    private final PrintStream out;
    private final Deque<Input> recent = new ArrayDeque<>();
    private final Map<String, String> firstReports = new LinkedHashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private long caseNumber;

    Findings(long seed, PrintStream out) {
        this.seed = seed;
        this.out = out;
    }

    synchronized void onCase(long number) {
        caseNumber = number;
    }

    /** Remembers an input that is about to be sent. The description is built only for a report. */
    synchronized void onInput(Supplier<String> description) {
        Input last = recent.peekFirst();
        long seconds = last == null ? 0 : TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - last.sentNs());
        if (seconds >= SLOW_SECONDS) {
            out.println("slow case=" + last.caseNumber() + " seconds=" + seconds + ": "
                    + OddStrings.printable(last.description().get(), 500));
        }
        if (recent.size() == RECENT_INPUTS) {
            recent.removeLast();
        }
        recent.addFirst(new Input(caseNumber, description, System.nanoTime()));
    }

    /** Counts a violation, and prints it if its signature is new. */
    synchronized void add(String signature, String details) {
        String key = counts.size() < MAX_DISTINCT || counts.containsKey(signature) ? signature : "further findings";
        if (counts.merge(key, 1, Integer::sum) > 1) {
            return;
        }
        StringBuilder report = new StringBuilder("FINDING seed=" + seed + " case=" + caseNumber + ": " + key + "\n");
        details.lines()
                .limit(25)
                .forEach(line -> report.append("    " + OddStrings.printable(line.strip(), 400) + "\n"));
        // The node logs asynchronously, so an earlier input may be the cause.
        for (Input input : recent) {
            report.append("  input of case " + input.caseNumber() + ": "
                    + OddStrings.printable(input.description().get(), 1200) + "\n");
        }
        firstReports.put(key, report.toString());
        out.print(report);
    }

    /** Adds an exception; its class and the frame that threw it complete the signature. */
    void add(String description, Throwable failure) {
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        add(description + ": " + NodeLog.origin(trace.toString()), trace.toString());
    }

    synchronized int distinct() {
        return counts.size();
    }

    /** Returns the first report of each distinct finding. */
    synchronized List<String> reports() {
        return List.copyOf(firstReports.values());
    }

    /** Returns one line per distinct finding. */
    synchronized List<String> summary() {
        List<String> lines = new ArrayList<>();
        firstReports.forEach((key, report) ->
                lines.add(report.lines().findFirst().orElseThrow() + " (count=" + counts.get(key) + ")"));
        return lines;
    }
}
