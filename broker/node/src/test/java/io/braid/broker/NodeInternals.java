package io.braid.broker;

/** Gives tests in other packages the state of a node that no request returns. */
public final class NodeInternals {

    private NodeInternals() {}

    /** Returns the version of the broker's metadata image. */
    public static long imageVersion(BraidNode node) {
        return node.metadata().image().version();
    }
}
