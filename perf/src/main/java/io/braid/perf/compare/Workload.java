package io.braid.perf.compare;

import java.util.ArrayList;
import java.util.List;

/**
 * A command whose results are compared. Immutable.
 *
 * @param name a stable identifier without spaces, used to resume a run
 * @param title the display name
 * @param brokers the servers that can run the workload
 * @param arguments the arguments of {@code braid perf}, except those that identify the nodes
 */
record Workload(String name, String title, List<String> brokers, List<String> arguments) {
    static final String BRAID = "braid";
    static final String KAFKA = "kafka";
    /** The minimal server of {@code replay --limit}. */
    static final String LIMIT = "limit";
    /** An earlier build of Braid. */
    static final String RELEASE = "release";

    static final List<String> BOTH = List.of(BRAID, KAFKA);
    static final List<String> WITH_LIMIT = List.of(BRAID, KAFKA, LIMIT);

    Workload {
        brokers = List.copyOf(brokers);
        arguments = List.copyOf(arguments);
    }

    static Workload both(String name, String title, String... arguments) {
        return new Workload(name, title, BOTH, List.of(arguments));
    }

    static Workload braidOnly(String name, String title, String... arguments) {
        return new Workload(name, title, List.of(BRAID), List.of(arguments));
    }

    /** Replaces the value of {@code --warm-up}, which the arguments must contain. */
    Workload withWarmUp(int seconds) {
        List<String> changed = new ArrayList<>(arguments);
        changed.set(changed.indexOf("--warm-up") + 1, String.valueOf(seconds));
        return new Workload(name, title, brokers, changed);
    }

    Workload on(List<String> others) {
        return new Workload(name, title, others, arguments);
    }

    /** Returns the command line that reproduces the workload. */
    String command() {
        return "bin/braid perf " + String.join(" ", arguments);
    }
}
