package io.braid.quorum;

import io.braid.image.ControllerImage;
import io.braid.quorum.message.VendorResponse.Leader;
import io.braid.quorum.raft.QuorumNode;
import java.util.List;

/** Provides the active controller's address, to redirect clients that contacted another one. Thread-safe. */
final class LeaderHints {
    private final QuorumNode node;
    private final List<ControllerImage> configured;

    /** Creates the hints. {@code configured} supplies the addresses until the image lists the controllers. */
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
