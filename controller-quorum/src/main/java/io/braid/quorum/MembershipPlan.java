package io.braid.quorum;

import io.braid.controller.Command;
import io.braid.image.ControllerImage;
import io.braid.quorum.raft.Voter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The next step in reconciling the Raft group with the controllers in the metadata: removed controllers leave first,
 * then new ones join one at a time. Each step is idempotent, so the next leader can finish the work of one that fails.
 * Pure. At most one of the components is present.
 *
 * @param command a metadata change
 * @param voters the new set of voters
 * @param handOver the successor of this controller, which is about to leave
 */
record MembershipPlan(Optional<Command> command, List<Voter> voters, Optional<Voter> handOver) {
    private static final MembershipPlan NOTHING = new MembershipPlan(Optional.empty(), List.of(), Optional.empty());

    MembershipPlan {
        voters = List.copyOf(voters);
    }

    boolean nothing() {
        return equals(NOTHING);
    }

    /**
     * Returns the next step.
     *
     * @param named the controllers in the metadata
     * @param configured the controllers in this node's configuration, which the first leader records
     * @param voters the voters of the Raft group
     * @param heardOf the voters that have part of the log, including this controller
     * @param self this controller, which is the leader
     */
    static MembershipPlan next(
            List<ControllerImage> named,
            List<ControllerImage> configured,
            List<Voter> voters,
            List<Voter> heardOf,
            Voter self) {
        if (voters.isEmpty() || (named.isEmpty() && configured.isEmpty())) {
            return NOTHING;
        }
        List<ControllerImage> wanted = joined(named.isEmpty() ? configured : named, heardOf);
        if (!wanted.equals(named)) {
            return new MembershipPlan(
                    Optional.of(new Command.AlterControllers(named, wanted)), List.of(), Optional.empty());
        }
        // Use the current addresses; those in the Raft group may be stale.
        List<Voter> staying =
                wanted.stream().map(Voter::of).filter(v -> contains(voters, v)).toList();
        if (staying.size() < voters.size()) {
            if (contains(staying, self)) {
                return new MembershipPlan(Optional.empty(), staying, Optional.empty());
            }
            return new MembershipPlan(
                    Optional.empty(),
                    List.of(),
                    staying.stream().filter(v -> contains(heardOf, v)).findFirst());
        }
        for (ControllerImage controller : wanted) {
            if (controller.joined() && !contains(voters, Voter.of(controller))) {
                List<Voter> more = new ArrayList<>(staying);
                more.add(Voter.of(controller));
                return new MembershipPlan(Optional.empty(), more, Optional.empty());
            }
        }
        return NOTHING;
    }

    /** Marks the controllers that have part of the log as joined, so that they cannot return with an empty disk. */
    private static List<ControllerImage> joined(List<ControllerImage> controllers, List<Voter> heardOf) {
        List<ControllerImage> marked = new ArrayList<>(controllers.size());
        Set<Integer> seen = new HashSet<>();
        for (ControllerImage controller : controllers) {
            if (seen.add(controller.nodeId())) {
                marked.add(contains(heardOf, Voter.of(controller)) ? controller.asJoined() : controller);
            }
        }
        marked.sort(Comparator.comparingInt(ControllerImage::nodeId));
        return marked;
    }

    private static boolean contains(List<Voter> voters, Voter voter) {
        return voters.stream().anyMatch(v -> v.sameMember(voter));
    }
}
