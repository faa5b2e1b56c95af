package io.braid.perf.compare;

import io.braid.perf.measure.ResultLine;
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

    Workload {
        brokers = List.copyOf(brokers);
        arguments = List.copyOf(arguments);
    }

    static Workload both(String name, String title, String... arguments) {
        return new Workload(name, title, BOTH, List.of(arguments));
    }

    /** Returns the command line that reproduces the workload. */
    String command() {
        return "bin/braid perf " + String.join(" ", arguments);
    }

    /** Adds the fields that identify one round. The case is the same for both client libraries. */
    ResultLine describe(ResultLine line, int round) {
        return line.put("case", name.replace("-own-client", ""))
                .put("title", title)
                .put("command", command())
                .put("round", round);
    }
}
