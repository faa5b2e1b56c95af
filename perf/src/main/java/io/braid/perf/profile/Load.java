package io.braid.perf.profile;

/** The workloads whose CPU cost is measured. */
enum Load {
    PRODUCE("produce", 1),
    REPLICATE("replicate", 3),
    CONSUME("consume", 1);

    private final String text;
    private final int nodes;

    Load(String text, int nodes) {
        this.text = text;
        this.nodes = nodes;
    }

    /** Returns the name used on the command line and in result lines. */
    String text() {
        return text;
    }

    /** Returns the number of nodes, which is also the replication factor. */
    int nodes() {
        return nodes;
    }
}
