package io.braid.quorum;

import io.braid.controller.NewTopicDefaults;
import io.braid.image.ControllerImage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * What a controller does beside answering.
 *
 * @param liveness when a broker is gone
 * @param balanceInterval how often the leading controller gives leadership back to preferred leaders; zero for never
 * @param controllers those that the configuration names, for the first leader to write down; empty for one that is alone
 * @param newTopics for what brokers leave open in topics to be created
 * @param newClusterId the id of the cluster that the first leader makes; empty if somebody else makes it
 * @param maxMetadataBytes the heap that topics, configs and ACLs may use now
 */
public record ControllerConfig(
        LivenessConfig liveness,
        Duration balanceInterval,
        List<ControllerImage> controllers,
        NewTopicDefaults newTopics,
        Optional<String> newClusterId,
        LongSupplier maxMetadataBytes) {
    public ControllerConfig {
        Objects.requireNonNull(liveness);
        Objects.requireNonNull(balanceInterval);
        Objects.requireNonNull(newTopics);
        Objects.requireNonNull(newClusterId);
        controllers = List.copyOf(controllers);
    }

    /** Answers, and does nothing of its own accord but to fence. */
    public static ControllerConfig of(LivenessConfig liveness) {
        return new ControllerConfig(
                liveness, Duration.ZERO, List.of(), NewTopicDefaults.NONE, Optional.empty(), () -> Long.MAX_VALUE);
    }
}
