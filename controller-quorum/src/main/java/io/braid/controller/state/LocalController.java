package io.braid.controller.state;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/**
 * The metadata state machine without a quorum or a disk, for tools and for tests of the components that use it.
 * Thread-safe; the calling thread applies a command before {@link #submit} returns.
 */
public final class LocalController {
    private final Uuid client = new Uuid(0, 1);
    private MetadataState state = MetadataState.EMPTY;
    private long index;
    private long sequence;

    /** Creates a cluster with one unfenced broker. */
    public static LocalController withOneBroker(int brokerId, String listener, String host, int port) {
        LocalController controller = new LocalController();
        controller.apply(new Command.CreateCluster("local", MetadataVersion.LATEST));
        controller.addBroker(brokerId, listener, host, port);
        return controller;
    }

    /** Registers and unfences a broker with one listener; returns its epoch. */
    public long addBroker(int brokerId, String listener, String host, int port) {
        long epoch = apply(new Command.RegisterBroker(
                        brokerId,
                        new Uuid(brokerId, index + 1),
                        "",
                        List.of(),
                        List.of(new Endpoint(listener, host, port)),
                        Optional.empty(),
                        MetadataVersion.supported(),
                        -1))
                .value();
        apply(new Command.UnfenceBroker(brokerId, epoch));
        return epoch;
    }

    /** Applies a command and returns a completed future. */
    public CompletableFuture<CommandResult> submit(Command command) {
        return CompletableFuture.completedFuture(apply(command));
    }

    public synchronized CommandResult apply(Command command) {
        Optional<CommandResult> rejection = Admission.rejection(command, state.image());
        if (rejection.isPresent()) {
            return rejection.get();
        }
        if (command.validateOnly()) {
            return state.preview(command);
        }
        MetadataState.Applied applied =
                state.apply(++index, new Proposal(new RequestId(client, sequence, sequence), command));
        sequence++;
        state = applied.state();
        return applied.result();
    }

    public synchronized ClusterImage image() {
        return state.image();
    }
}
