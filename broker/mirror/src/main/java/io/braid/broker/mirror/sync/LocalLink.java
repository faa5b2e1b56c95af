package io.braid.broker.mirror.sync;

import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MirrorChange;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;

/** A link as the local metadata has it at each moment, for the sync thread. Thread-safe; {@link #submit} blocks. */
record LocalLink(Uuid id, MetadataSource metadata) {
    NodeRuntime runtime() {
        return metadata.runtime();
    }

    ClusterImage image() {
        return metadata.image();
    }

    /**
     * Returns the link in an image.
     *
     * @throws SyncException if the link was deleted
     */
    MirrorLink in(ClusterImage image) {
        return image.mirrorLink(id).orElseThrow(() -> new SyncException("the link was deleted"));
    }

    /**
     * Submits a command, and returns its result once the local image reflects it.
     *
     * @throws SyncException if the controllers are unavailable
     */
    CommandResult submit(Command command) {
        CommandResult result = await("change the metadata", metadata.submit(command));
        if (result.error().exception() instanceof RetriableException) {
            throw new SyncException("cannot change this cluster's metadata: "
                    + (result.message().isEmpty() ? result.error().message() : result.message()));
        }
        return result;
    }

    /** Returns the link in the current image; see {@link #in}. */
    MirrorLink link() {
        return in(image());
    }

    /** Like {@link #submit}, for a change that the link copies from its source. */
    CommandResult sync(Command command) {
        return submit(new Command.Mirror(id, new MirrorChange.Sync(command)));
    }

    /** Waits for an operation on this cluster, which must have its own timeout. */
    static <T> T await(String action, Future<T> operation) {
        try {
            return operation.get();
        } catch (ExecutionException e) {
            throw new SyncException("cannot " + action + " on this cluster: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SyncException("the link is stopping", e);
        }
    }
}
