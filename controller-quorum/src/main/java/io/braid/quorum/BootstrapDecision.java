package io.braid.quorum;

import io.braid.image.ControllerImage;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.raft.Voter;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The startup decision of a controller with an empty directory, based on the responses of its peers. A wiped controller
 * must not simply rejoin, because it has forgotten its votes and the entries it acknowledged. A new cluster is
 * therefore formed only if a majority of controllers is blank (has never been part of a quorum) and none knows of an
 * existing cluster. To join an existing cluster, this controller must be listed in its metadata. Pure.
 *
 * @param join the identity to join with, if {@code kind} is JOIN
 * @param voters the initial voters, if {@code kind} is JOIN and this controller is already one of them; otherwise
 *     empty
 * @param reason a one-line explanation for WAIT and REFUSE
 */
record BootstrapDecision(Kind kind, Optional<ControllerImage> join, List<Voter> voters, String reason) {
    enum Kind {
        /** Form a new cluster with the other blank controllers. */
        FORM,
        /** Join the cluster, which expects this controller. */
        JOIN,
        /** Wait for more information. */
        WAIT,
        /** Do not start, because the cluster does not expect this controller. */
        REFUSE
    }

    BootstrapDecision {
        Objects.requireNonNull(kind);
        Objects.requireNonNull(join);
        voters = List.copyOf(voters);
        Objects.requireNonNull(reason);
    }

    /**
     * Decides how to start.
     *
     * @param controllers the number of configured controllers, including this one
     * @param claimed the generation that this controller claimed in an earlier, incomplete start
     * @param responses the responses of the other controllers, at most one each
     */
    static BootstrapDecision decide(
            int nodeId, int controllers, OptionalInt claimed, List<QuorumStatusResponse> responses) {
        List<QuorumStatusResponse> clustered = responses.stream()
                .filter(response -> !response.member().clusterId().isEmpty())
                .toList();
        if (!clustered.isEmpty()) {
            return inCluster(nodeId, claimed, clustered);
        }
        if (responses.stream().anyMatch(response -> !response.member().blank())) {
            return waiting("another controller has not finished starting");
        }
        int blank = 1 + responses.size();
        return claimed.isEmpty() && blank > controllers / 2
                ? new BootstrapDecision(Kind.FORM, Optional.empty(), List.of(), "")
                : waiting(responses.size() + " of the " + (controllers - 1) + " other controllers responded");
    }

    private static BootstrapDecision inCluster(int nodeId, OptionalInt claimed, List<QuorumStatusResponse> responses) {
        QuorumStatusResponse newest = responses.stream()
                .max(Comparator.comparingLong(response -> response.member().version()))
                .orElseThrow();
        String cluster = newest.member().clusterId();
        if (responses.stream().anyMatch(a -> !a.member().clusterId().equals(cluster))) {
            return rejected("the other controllers belong to different clusters");
        }
        if (newest.controllers().isEmpty()) {
            return waiting("cluster " + cluster
                    + " has not recorded its controllers; a controller that ran alone until now must list itself in"
                    + " controller.quorum.voters");
        }
        Optional<ControllerImage> me =
                newest.controllers().stream().filter(c -> c.nodeId() == nodeId).findFirst();
        if (me.isEmpty()) {
            return unknownController(nodeId, cluster);
        }
        boolean again = claimed.isPresent() && claimed.getAsInt() == me.get().generation();
        return me.get().joined() && !again
                ? rejected("controller " + nodeId + " is a member of cluster " + cluster
                        + ", but its metadata directory is empty; mount its disk, or if its disk is lost, run: braid quorum replace "
                        + nodeId + " --controller " + addressOf(newest))
                : new BootstrapDecision(Kind.JOIN, me, votersWith(me.get(), newest.info()), "");
    }

    /** Returns the address of the controller that sent a response. */
    private static String addressOf(QuorumStatusResponse response) {
        return response.controllers().stream()
                .filter(controller -> controller.nodeId() == response.member().nodeId())
                .map(controller -> controller.host() + ":" + controller.controllerPort())
                .findFirst()
                .orElse("HOST:PORT");
    }

    /**
     * Returns the voters if they already include this controller, and otherwise an empty list. The leader sends entries
     * to a voter immediately. A controller that does not know that it is a voter would give up permanently if it lost
     * the leader before receiving the first entry.
     */
    private static List<Voter> votersWith(ControllerImage me, QuorumInfo info) {
        List<Voter> voters = info.voters().stream().map(Voter::of).toList();
        return voters.stream().anyMatch(v -> v.sameMember(Voter.of(me))) ? voters : List.of();
    }

    private static BootstrapDecision unknownController(int nodeId, String cluster) {
        return rejected(
                "cluster " + cluster + " exists and has no controller " + nodeId + "; to add it, run: braid quorum add "
                        + nodeId + "@host:controller-port (or braid quorum replace, if it lost its disk)");
    }

    private static BootstrapDecision waiting(String reason) {
        return new BootstrapDecision(Kind.WAIT, Optional.empty(), List.of(), reason);
    }

    private static BootstrapDecision rejected(String reason) {
        return new BootstrapDecision(Kind.REFUSE, Optional.empty(), List.of(), reason);
    }
}
