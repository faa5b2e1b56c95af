package io.braid.controller.state;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.Decision;
import io.braid.controller.Decisions;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import io.braid.protocol.invariant.Invariants;
import java.util.List;
import java.util.Optional;

/**
 * The state of the metadata state machine: the image and the table of applied commands. Immutable; {@link #apply}
 * returns the next state. The result is identical on the leader, on followers and after a restart.
 */
public final class MetadataState {
    public static final MetadataState EMPTY = new MetadataState(ClusterImage.EMPTY, RequestTable.EMPTY);

    private final ClusterImage image;
    private final RequestTable requests;

    public MetadataState(ClusterImage image, RequestTable requests) {
        this.image = image;
        this.requests = requests;
    }

    public ClusterImage image() {
        return image;
    }

    /** Returns this state with another image, usually an equal one that stores its topics differently. */
    public MetadataState withImage(ClusterImage other) {
        return new MetadataState(other, requests);
    }

    RequestTable requests() {
        return requests;
    }

    /** The outcome of applying a command. If nothing changed, {@code records} is empty and the image is the same. */
    public record Applied(MetadataState state, List<MetadataRecord> records, CommandResult result) {}

    /**
     * Applies a committed command. A duplicate returns the original result and changes nothing.
     *
     * @param index the index of the command's Raft entry, which is above the image's version
     */
    public Applied apply(long index, Proposal proposal) {
        Optional<CommandResult> known = requests.knownResult(proposal.id());
        if (known.isPresent()) {
            return new Applied(this, List.of(), known.get());
        }
        Decision decision = Decisions.decide(proposal.command(), image, index);
        ClusterImage next = decision.records().isEmpty() ? image : image.apply(index, decision.records());
        for (MetadataRecord record : decision.records()) {
            if (record instanceof MetadataRecord.ShardChanged changed) {
                image.shard(changed.shard().id()).ifPresent(before -> checkChange(before, changed.shard()));
            }
        }
        CommandResult result = decision.result().at(next.version());
        RequestTable nextRequests = forgetOldIncarnation(proposal.command()).with(proposal.id(), result, index);
        return new Applied(new MetadataState(next, nextRequests), decision.records(), result);
    }

    /** Only logs, because every controller would throw at the same entry, also after a restart. */
    private static void checkChange(ShardImage before, ShardImage after) {
        int elections = after.leader() == before.leader() ? 0 : 1;
        Invariants.expect(after.leaderEpoch() >= before.leaderEpoch() + elections, "each leader has a new epoch");
        Invariants.expect(after.version() > before.version(), "each change of a shard has a new version");
        Invariants.expect(after.replicas().containsAll(after.isr()), "only replicas are in the ISR");
        Invariants.expect(
                after.leader() == ShardImage.NO_LEADER || after.isr().contains(after.leader()),
                "the leader is in the ISR");
    }

    /**
     * Drops the stored results of a restarted broker's previous incarnation, as release 0.2.0 does. A delayed duplicate
     * of one of its commands is then applied again. From {@link ReplayRule#RESULTS_OUTLIVE_RESTARTS} on, the
     * results are therefore kept until the table evicts them.
     */
    private RequestTable forgetOldIncarnation(Command command) {
        if (ReplayRule.RESULTS_OUTLIVE_RESTARTS.appliesAt(image.metadataVersion())
                || !(command instanceof Command.RegisterBroker register)) {
            return requests;
        }
        Optional<BrokerImage> old = image.broker(register.brokerId());
        return old.isEmpty() || old.get().incarnation().equals(register.incarnation())
                ? requests
                : requests.without(old.get().incarnation());
    }

    /** Returns the result that a command would have now, for validate-only commands. */
    public CommandResult preview(Command command) {
        return Decisions.decide(command, image, image.version() + 1).result().at(image.version());
    }

    /** Compares all contents, which requires a full traversal. */
    @Override
    public boolean equals(Object other) {
        return other instanceof MetadataState that && image.equals(that.image) && requests.equals(that.requests);
    }

    @Override
    public int hashCode() {
        return image.hashCode();
    }
}
