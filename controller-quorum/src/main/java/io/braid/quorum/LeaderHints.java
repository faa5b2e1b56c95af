package io.braid.quorum;

import io.braid.image.ControllerImage;
import io.braid.quorum.message.VendorResponse.Leader;
import java.util.List;

/** Provides the address of the active controller, to redirect clients that contacted another one. Thread-safe. */
final class LeaderHints {
    private final QuorumNode node;
    private final List<ControllerImage> configured;

    /**
     * Creates the hints.
     *
     * @param configured the controllers to use until the image lists their addresses
     */
    LeaderHints(QuorumNode node, List<ControllerImage> configured) {
        this.node = node;
        this.configured = configured;
    }

    Leader leader() {
        int id = node.leaderId();
        List<ControllerImage> known = node.image().controllers();
        for (ControllerImage controller : known.isEmpty() ? configured : known) {
            if (controller.nodeId() == id) {
                return new Leader(id, controller.host(), controller.controllerPort());
            }
        }
        return new Leader(id, "", 0);
    }
}
