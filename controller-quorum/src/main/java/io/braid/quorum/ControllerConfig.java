package io.braid.quorum;

import io.braid.controller.NewTopicDefaults;
import io.braid.controller.balance.BalancerSettings;
import io.braid.image.ClusterImage;
import io.braid.image.ControllerImage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The settings of a controller's background duties.
 *
 * @param liveness determines when a broker counts as failed
 * @param balanceInterval how often the active controller restores preferred leaders; zero to disable
 * @param controllers the configured controllers, which the first leader records in the metadata; empty for a
 *     standalone controller
 * @param newTopics the defaults for values that brokers leave unspecified in new topics
 * @param newClusterId the id of the cluster that the first leader creates; empty if this controller must not create
 *     one
 * @param maxMetadataBytes the current heap budget for topics, configs and ACLs
 * @param balancer returns the balancer's settings, which the metadata may override
 */
public record ControllerConfig(
        LivenessConfig liveness,
        Duration balanceInterval,
        List<ControllerImage> controllers,
        NewTopicDefaults newTopics,
        Optional<String> newClusterId,
        LongSupplier maxMetadataBytes,
        Function<ClusterImage, BalancerSettings> balancer) {
    public ControllerConfig {
        Objects.requireNonNull(liveness);
        Objects.requireNonNull(balanceInterval);
        Objects.requireNonNull(newTopics);
        Objects.requireNonNull(newClusterId);
        controllers = List.copyOf(controllers);
    }

    ControllerConfig withControllers(List<ControllerImage> discovered) {
        return new ControllerConfig(
                liveness, balanceInterval, discovered, newTopics, newClusterId, maxMetadataBytes, balancer);
    }
}
