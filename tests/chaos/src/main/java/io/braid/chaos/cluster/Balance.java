package io.braid.chaos.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Balances brokers through the command line and reports the cost. Used by one thread. */
public final class Balance {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Pattern NUMBER = Pattern.compile("\"([a-z-]+)\":\\s*(-?\\d+)");

    private final BraidMachines cluster;

    public Balance(BraidMachines cluster) {
        this.cluster = cluster;
    }

    /**
     * The cost of a balancing plan.
     *
     * @param bytes the bytes that the plan copies
     * @param boundBytes the lower bound for any plan that reaches the same balance
     */
    public record Plan(long moves, long bytes, long boundBytes) {}

    /** Limits the copy rate of each broker. */
    public void throttle(long bytesPerSecond) throws IOException, InterruptedException {
        run(List.of("shards", "throttle", "--rate", Long.toString(bytesPerSecond)));
    }

    /** Balances the stored bytes across brokers and waits for all moves. */
    public Plan run() throws IOException, InterruptedException {
        String printed = run(List.of("shards", "balance", "--json", "--wait"));
        for (String line : printed.lines().toList()) {
            if (line.contains("\"bytes-to-move\"")) {
                return new Plan(number(line, "moves"), number(line, "bytes-to-move"), number(line, "lower-bound"));
            }
        }
        throw new IOException("braid shards balance printed no plan");
    }

    /** Returns the bytes stored on a broker. */
    public long bytes(int broker) throws IOException, InterruptedException {
        return number(run(List.of("brokers", "describe", Integer.toString(broker), "--json")), "bytes");
    }

    private String run(List<String> arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of("--bootstrap", cluster.bootstrap()));
        return cluster.braid(all, TIMEOUT).orThrow("braid " + String.join(" ", arguments));
    }

    private static long number(String json, String name) throws IOException {
        Matcher matcher = NUMBER.matcher(json);
        while (matcher.find()) {
            if (matcher.group(1).equals(name)) {
                return Long.parseLong(matcher.group(2));
            }
        }
        throw new IOException("missing field " + name + " in " + json);
    }
}
