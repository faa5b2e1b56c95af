package io.braid.controller.state;

import io.braid.controller.BrokerDecisions;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * The rules for a cluster whose stored level is below {@link MetadataVersion#MINIMUM}. Brokers and the active controller
 * submit the ordinary command that raises the level, so controllers of release 0.5.0 reach the same image. Pure.
 */
public final class MinimumLevel {
    public static final Command RAISE = new Command.RaiseMetadataVersion(MetadataVersion.MINIMUM);

    /**
     * The commands that keep running brokers available, and that remove a broker which prevents the raise. Each is either
     * valid in every release, or sent only by a broker that has checked the level.
     */
    private static final Set<Class<? extends Command>> ESSENTIAL = Set.of(
            Command.RaiseMetadataVersion.class,
            Command.CreateCluster.class,
            Command.RegisterBroker.class,
            Command.UnfenceBroker.class,
            Command.FenceBroker.class,
            Command.UnregisterBroker.class,
            Command.CordonBroker.class,
            Command.AllocateProducerIds.class,
            Command.AlterShard.class,
            Command.AlterShards.class,
            Command.ElectLeaders.class,
            Command.RecoverShard.class,
            Command.MoveShards.class,
            Command.AlterControllers.class);

    private MinimumLevel() {}

    /** Returns whether the cluster exists, and an earlier release has left it below the minimum. */
    public static boolean isPending(ClusterImage image) {
        return !image.clusterId().isEmpty() && image.metadataVersion() < MetadataVersion.MINIMUM;
    }

    /** Returns the level at which the cluster serves, or will serve after the raise. */
    static int servedLevel(ClusterImage image) {
        return Math.max(image.metadataVersion(), MetadataVersion.MINIMUM);
    }

    /** Returns a message that names the brokers whose last registration prevents the raise, and the fix. */
    public static Optional<String> obstacle(ClusterImage image) {
        List<Integer> older = image.brokers().stream()
                .filter(broker -> isPending(image) && !BrokerDecisions.supports(broker, MetadataVersion.MINIMUM))
                .map(BrokerImage::id)
                .toList();
        return older.isEmpty()
                ? Optional.empty()
                : Optional.of(describe(image) + ", but the brokers " + older
                        + " last ran a release before 0.5.0; start them with this release, and for a broker that is lost,"
                        + " start an empty node with its node.id");
    }

    public static String describe(ClusterImage image) {
        return MetadataVersion.FEATURE + " must rise from " + image.metadataVersion() + " to "
                + MetadataVersion.MINIMUM;
    }

    /**
     * Rejects the commands that the stored level may not allow. If the raise is imminent, the error makes the sender repeat
     * the command.
     */
    public static Optional<CommandResult> rejection(Command command, ClusterImage image) {
        if (!isPending(image) || ESSENTIAL.contains(command.getClass())) {
            return Optional.empty();
        }
        return Optional.of(obstacle(image)
                .map(reason -> CommandResult.failed(Errors.UNSUPPORTED_VERSION, reason))
                .orElseGet(() -> CommandResult.failed(Errors.NOT_CONTROLLER, describe(image))));
    }
}
