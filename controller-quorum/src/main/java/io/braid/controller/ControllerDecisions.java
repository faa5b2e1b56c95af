package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.ControllerImage;
import io.braid.image.MetadataRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/** Decides the desired set of controllers. The active controller then reconciles the Raft group with it. */
final class ControllerDecisions {
    private ControllerDecisions() {}

    static Decision alter(Command.AlterControllers command, ClusterImage image) {
        if (command.after().equals(image.controllers())) {
            return Decision.UNCHANGED;
        }
        if (!command.before().equals(image.controllers())) {
            return Decision.rejected(Errors.INVALID_UPDATE_VERSION, "the set of controllers was changed concurrently");
        }
        String problem = problem(command.after());
        return problem.isEmpty()
                ? Decision.done(List.of(new MetadataRecord.ControllersChanged(command.after())))
                : Decision.rejected(Errors.INVALID_REQUEST, problem);
    }

    private static String problem(List<ControllerImage> controllers) {
        if (controllers.isEmpty() || controllers.size() > Limits.MAX_CONTROLLERS) {
            return "the quorum must have 1 to " + Limits.MAX_CONTROLLERS + " controllers, not " + controllers.size();
        }
        Set<String> addresses = new HashSet<>();
        int before = -1;
        for (ControllerImage controller : controllers) {
            if (controller.nodeId() <= before) {
                return "controllers must be unique and sorted by node id";
            }
            before = controller.nodeId();
            if (!addresses.add(controller.host() + ":" + controller.raftPort())) {
                return "two controllers have the address " + controller.host() + ":" + controller.raftPort();
            }
        }
        return "";
    }
}
