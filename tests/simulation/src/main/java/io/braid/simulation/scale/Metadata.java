package io.braid.simulation.scale;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.quorum.message.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Drives the production state machine like a controller: each command is encoded as a Raft entry, decoded and applied.
 * Changes accumulate until {@link #takeChanges}. Mutable; a {@link #fork} is independent.
 */
final class Metadata {
    private static final Uuid CLIENT = new Uuid(8, 6);

    private MetadataState state = MetadataState.EMPTY;
    private long index;
    private long sequence;
    private List<Change> changes = new ArrayList<>();

    Metadata fork() {
        Metadata fork = new Metadata();
        fork.state = state;
        fork.index = index;
        fork.sequence = sequence;
        return fork;
    }

    MetadataState state() {
        return state;
    }

    ClusterImage image() {
        return state.image();
    }

    /**
     * Applies the command.
     *
     * @throws IllegalStateException if the command or one of its items is rejected
     */
    CommandResult apply(Command command) {
        byte[] entry = ProposalCodec.encode(next(command));
        sequence++;
        index++;
        MetadataState before = state;
        Proposal proposal = ProposalCodec.decode(entry);
        MetadataState.Applied[] applied = new MetadataState.Applied[1];
        Measured cost = Measured.once(() -> applied[0] = before.apply(index, proposal));
        state = applied[0].state();
        CommandResult result = applied[0].result();
        Optional<CommandResult.Item> rejected = result.items().stream()
                .filter(item -> item.error() != Errors.NONE)
                .findFirst();
        if (!result.ok() || rejected.isPresent()) {
            throw new IllegalStateException(
                    command.getClass().getSimpleName() + " was rejected: " + result.message() + rejected);
        }
        List<MetadataRecord> records = applied[0].records();
        if (!records.isEmpty()) {
            byte[] delta = new RecordBatch(before.image().version(), image().version(), records).encode();
            changes.add(new Change(command, entry.length, cost, before.image(), image(), List.copyOf(records), delta));
        }
        return result;
    }

    private Proposal next(Command command) {
        return new Proposal(new RequestId(CLIENT, sequence, sequence), command);
    }

    /** Returns the current epoch of a broker. */
    long epoch(int broker) {
        return image().broker(broker).orElseThrow().epoch();
    }

    /** Registers and unfences a broker. */
    void start(Command.RegisterBroker registration) {
        apply(registration);
        apply(new Command.UnfenceBroker(registration.brokerId(), epoch(registration.brokerId())));
    }

    /** Measures the cost of applying the command, without changing the state. */
    Measured cost(Command command, int repetitions) {
        Proposal proposal = next(command);
        return Measured.of(repetitions, () -> state.apply(index + 1, proposal));
    }

    /** Returns the changes since the previous call. */
    List<Change> takeChanges() {
        List<Change> taken = changes;
        changes = new ArrayList<>();
        return taken;
    }
}
