package io.braid.broker.start;

import io.braid.controller.CommandResult;
import io.braid.controller.state.MinimumLevel;
import io.braid.image.ClusterImage;
import io.braid.quorum.session.BrokerSession;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a starting broker until the cluster has the minimum {@code metadata.version}. The broker submits the raise itself,
 * because the active controller may run release 0.5.0. The thread that starts the node waits, and any thread reads the reason.
 */
public final class MinimumLevelWait {
    private static final Logger LOG = LoggerFactory.getLogger(MinimumLevelWait.class);
    private static final long RETRY_MS = 200;

    private final Supplier<Optional<String>> nodeFailure;
    private volatile Optional<String> reason = Optional.empty();

    public MinimumLevelWait(Supplier<Optional<String>> nodeFailure) {
        this.nodeFailure = nodeFailure;
    }

    /**
     * Blocks without a deadline. The broker must have registered, because its registration from an earlier release would
     * prevent the raise.
     */
    public void await(BrokerSession session) throws IOException, InterruptedException {
        for (ClusterImage image = session.image(); MinimumLevel.isPending(image); image = session.image()) {
            Optional<String> failure = nodeFailure.get();
            if (failure.isPresent()) {
                throw new IOException(failure.get());
            }
            Optional<String> obstacle = MinimumLevel.obstacle(image);
            Optional<String> next = obstacle.isPresent() ? obstacle : raise(session, image);
            if (next.isPresent()) {
                if (!next.equals(reason)) {
                    LOG.warn("event=waiting_for_metadata_version reason=\"{}\"", next.get());
                }
                reason = next;
                Thread.sleep(RETRY_MS);
            }
        }
        reason = Optional.empty();
    }

    /** Returns the reason if the level is still too low. */
    private static Optional<String> raise(BrokerSession session, ClusterImage image)
            throws IOException, InterruptedException {
        try {
            CommandResult result = session.submit(MinimumLevel.RAISE).get();
            if (MinimumLevel.isPending(session.image())) {
                return Optional.of(
                        MinimumLevel.describe(image) + ", which needs an active controller of release 0.5.0 or"
                                + " later; the last attempt ended with: " + result.message());
            }
            LOG.info(
                    "event=metadata_version_raised from={} to={}",
                    image.metadataVersion(),
                    session.image().metadataVersion());
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IOException(MinimumLevel.describe(image), e);
        }
    }

    /** Returns why the broker is waiting, if it is. */
    public Optional<String> reason() {
        return reason;
    }
}
