package io.braid.broker.handler;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.state.HeapTopicFiles;
import io.braid.controller.state.MetadataBudget;
import io.braid.controller.state.TopicFileAccess;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.session.ImageListener;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/** The handlers' access to the cluster metadata: reads this broker's image and submits changes. Thread-safe. */
public interface MetadataSource {

    /** Returns the latest image that this broker has applied. Never blocks. */
    ClusterImage image();

    /** Returns the runtime of the node that follows this metadata. */
    NodeRuntime runtime();

    /**
     * Waits up to {@code maxMs} for an image that meets a condition, for requests that have newer metadata than this
     * broker. Completes on any thread with whether {@link #image()} meets the condition.
     *
     * @param condition must be fast, and must stay true for later images once it is true
     */
    default CompletableFuture<Boolean> awaitImage(Predicate<ClusterImage> condition, long maxMs) {
        return CompletableFuture.completedFuture(condition.test(image()));
    }

    /**
     * Completes with true once {@link #image()} has every change that was committed before the call, or with false after 5 s without a
     * controller. A source that serves clients shares one {@link ReadBarrier} among its callers.
     */
    default CompletableFuture<Boolean> catchUp() {
        return new ReadBarrier(this).await();
    }

    /** Returns a metadata version that every unfenced broker has applied. It trails by a heartbeat or two. */
    default long appliedByAll() {
        return image().version();
    }

    /** Notifies the listener of every later image, in order and on one thread. The listener must not block. */
    default void onImage(ImageListener listener) {}

    /**
     * Proposes {@code command} to the quorum, at most once. Completes on any thread once the command is committed and
     * visible in {@link #image()}. On timeout, the result's error is
     * {@link org.apache.kafka.common.protocol.Errors#REQUEST_TIMED_OUT}, and the command may still be applied.
     */
    CompletableFuture<CommandResult> submit(Command command);

    /** Submits a user's command, unless it exceeds that user's share of the metadata budget. */
    default CompletableFuture<CommandResult> submitFor(Principal user, Command command) {
        return shares().admit(
                        user,
                        MetadataBudget.tenantBytes(command),
                        () -> submit(command),
                        () -> CommandResult.failed(Errors.POLICY_VIOLATION, MetadataShares.EXHAUSTED));
    }

    default MetadataShares shares() {
        return MetadataShares.UNLIMITED;
    }

    /** Returns space for the topic files of another image, such as a restore point. The caller closes it. */
    default TopicFileAccess temporaryTopicFiles() {
        return new HeapTopicFiles();
    }
}
