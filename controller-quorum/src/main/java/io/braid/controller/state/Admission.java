package io.braid.controller.state;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.controller.MirrorChange;
import io.braid.image.ClusterImage;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * The checks that the active controller applies before it proposes a command. It rejects commands that other
 * controllers may be unable to read, and {@code metadata.version} levels that it does not support itself. Unlike
 * decisions, these checks may depend on the release. Pure.
 */
public final class Admission {
    private Admission() {}

    /** Returns the rejection, or empty if the command may be proposed. */
    public static Optional<CommandResult> rejection(Command command, ClusterImage image) {
        boolean created = !image.clusterId().isEmpty();
        if (created && command.sinceMetadataVersion() > MinimumLevel.servedLevel(image)) {
            return Optional.of(CommandResult.failed(
                    Errors.UNSUPPORTED_VERSION,
                    command.getClass().getSimpleName() + " requires " + MetadataVersion.FEATURE + " "
                            + command.sinceMetadataVersion() + ", but the cluster is at " + image.metadataVersion()
                            + "; once every node runs this release, run braid features upgrade"));
        }
        if (command instanceof Command.RaiseMetadataVersion raise && raise.metadataVersion() > MetadataVersion.LATEST) {
            return Optional.of(CommandResult.failed(
                    Errors.FEATURE_UPDATE_FAILED,
                    MetadataVersion.FEATURE + " " + raise.metadataVersion() + ": this release supports "
                            + MetadataVersion.MINIMUM + " to " + MetadataVersion.LATEST));
        }
        return Optional.empty();
    }

    /**
     * Decides a command with a mirror link's credentials in advance, because the Raft log also stores rejected commands.
     * Returns empty if the command has no credentials, would succeed, or is a retry of a successful command.
     */
    public static Optional<CommandResult> rejectionOfCredentials(Proposal proposal, MetadataState state) {
        boolean hasCredentials = proposal.command() instanceof Command.Mirror mirror
                && (mirror.change() instanceof MirrorChange.CreateLink
                        || (mirror.change() instanceof MirrorChange.AlterLink alter
                                && alter.source().isPresent()));
        if (!hasCredentials) {
            return Optional.empty();
        }
        return Optional.of(
                        state.requests().knownResult(proposal.id()).orElseGet(() -> state.preview(proposal.command())))
                .filter(result -> !result.ok());
    }
}
