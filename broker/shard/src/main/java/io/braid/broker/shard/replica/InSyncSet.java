package io.braid.broker.shard.replica;

import io.braid.controller.Command;
import io.braid.protocol.invariant.Invariants;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;

/**
 * The ISR of a shard as its leader sees it: the committed members, plus proposed members that the controllers may
 * already have added.
 *
 * <p>A proposed member counts from the time of the proposal until the metadata image shows a newer version of the
 * shard, or until the proposal is rejected and no other proposal can still be applied. A proposed removal takes effect
 * only when the image shows it. {@link #union} therefore covers every set from which a new leader can be elected. Owned
 * by the shard thread.
 */
final class InSyncSet {
    private int version;
    private List<Integer> committed;
    private final TreeSet<Integer> proposed = new TreeSet<>();
    private int[] union;

    private Command.AlterShard inFlight;
    /** Whether a proposal for this version may still be applied, although its response is no longer awaited. */
    private boolean outcomeUnknown;
    /** Whether the proposal has been decided but the image does not show the result yet. */
    private boolean awaitingImage;

    /** Whether a proposal that omits the leader may still be applied. */
    private boolean leaving;

    InSyncSet(int version, List<Integer> committed) {
        this.version = version;
        this.committed = List.copyOf(committed);
        this.union = toArray();
    }

    /** Returns the ISR at the latest known version of the shard. */
    List<Integer> committed() {
        return committed;
    }

    int version() {
        return version;
    }

    /** Returns the replicas that must have an entry before it is committed. */
    int[] union() {
        return union;
    }

    /** Applies the ISR from an image, unless its version is not newer. */
    void onImage(int newVersion, List<Integer> newSet) {
        if (newVersion <= version) {
            return;
        }
        version = newVersion;
        committed = List.copyOf(newSet);
        settle();
    }

    /** Returns whether a change may be proposed: none is in flight, and the image reflects the last decision. */
    boolean mayPropose() {
        return inFlight == null && !awaitingImage;
    }

    /**
     * Returns whether to propose even an unchanged ISR. Only a newer version proves that a proposal with an unknown
     * outcome can no longer be applied.
     */
    boolean mustMoveOn() {
        return outcomeUnknown;
    }

    boolean isLeaving() {
        return leaving;
    }

    void onProposed(Command.AlterShard command) {
        Invariants.check(mayPropose() && command.version() == version, "one ISR change is proposed at a time");
        inFlight = command;
        leaving |= command.inSync().stream().noneMatch(member -> member.brokerId() == command.brokerId());
        command.inSync().forEach(member -> proposed.add(member.brokerId()));
        union = toArray();
    }

    /** Records that an unknown proposal for this version may still be applied, and may add any of the replicas. */
    void onProposalLost(Collection<Integer> replicas) {
        outcomeUnknown = true;
        proposed.addAll(replicas);
        union = toArray();
    }

    /** Handles the response to a proposal, and ignores it if the proposal was for an older version. */
    void onResult(Command.AlterShard command, Errors error) {
        if (command.version() != version || !command.equals(inFlight)) {
            return;
        }
        inFlight = null;
        switch (error) {
            case NONE, INVALID_UPDATE_VERSION, FENCED_LEADER_EPOCH -> awaitingImage = true;
            case INELIGIBLE_REPLICA,
                    INVALID_REQUEST,
                    UNKNOWN_LEADER_EPOCH,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    STALE_BROKER_EPOCH -> {
                if (!outcomeUnknown) {
                    settle();
                }
            }
            default -> outcomeUnknown = true;
        }
    }

    private void settle() {
        inFlight = null;
        outcomeUnknown = false;
        awaitingImage = false;
        leaving = false;
        proposed.clear();
        union = toArray();
    }

    private int[] toArray() {
        TreeSet<Integer> all = new TreeSet<>(committed);
        all.addAll(proposed);
        return all.stream().mapToInt(Integer::intValue).toArray();
    }
}
