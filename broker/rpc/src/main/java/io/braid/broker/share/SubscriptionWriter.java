package io.braid.broker.share;

import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.Footprint;
import io.braid.protocol.Principal;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.requests.ApiError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores {@link QueueSubscriptions} in the background, so that no fetch waits for the controller. Each user has at most one command in
 * flight, and a limited backlog. Thread-safe; nothing blocks.
 */
public final class SubscriptionWriter {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionWriter.class);
    private static final int MAX_BYTES_PER_USER = 1 << 20;
    private static final int ENTRY_BYTES = 200;
    private static final int MAX_ATTEMPTS = 300;

    /** One user's unsent changes, by resource and topic. */
    private static final class Backlog {
        final Map<String, Map<String, ConfigChange>> changes = new LinkedHashMap<>();
        long bytes;

        void add(String topic, ConfigChange change) {
            if (bytes < MAX_BYTES_PER_USER
                    && changes.computeIfAbsent(change.resourceName(), any -> new LinkedHashMap<>())
                                    .putIfAbsent(topic, change)
                            == null) {
                bytes += ENTRY_BYTES + Footprint.ofText(change.resourceName()) + topic.length();
            }
        }

        Command toCommand() {
            return new Command.AlterConfigs(
                    changes.values().stream()
                            .map(ofResource -> merge(ofResource.values()))
                            .toList(),
                    false);
        }

        private static ConfigChange merge(Collection<ConfigChange> all) {
            ConfigChange first = all.iterator().next();
            return new ConfigChange(
                    first.resourceType(),
                    first.resourceName(),
                    false,
                    all.stream().flatMap(one -> one.operations().stream()).toList());
        }
    }

    private final MetadataSource metadata;
    private final Executor afterPause;
    /** Has an entry while the user has a command in flight. Guarded by this. */
    private final Map<Principal, Backlog> backlogs = new HashMap<>();

    public SubscriptionWriter(MetadataSource metadata) {
        this.metadata = metadata;
        this.afterPause = metadata.runtime().delayed(1, TimeUnit.SECONDS);
    }

    /** Starts to store a subscription unless it exists. Returns false if the caller should check again later. */
    public boolean ensure(Principal user, String group, String topic) {
        ClusterImage image = metadata.image();
        Optional<ConfigChange> change = QueueSubscriptions.addition(image, group, topic);
        if (change.isPresent() && enqueue(user, topic, change.get())) {
            sendNext(user);
        }
        return change.isEmpty() && image.metadataVersion() >= MetadataVersion.QUEUE_SUBSCRIPTIONS;
    }

    /** Returns whether the user had no command in flight. */
    private synchronized boolean enqueue(Principal user, String topic, ConfigChange change) {
        boolean idle = !backlogs.containsKey(user);
        backlogs.computeIfAbsent(user, any -> new Backlog()).add(topic, change);
        return idle;
    }

    private synchronized Optional<Backlog> take(Principal user) {
        Backlog backlog = backlogs.remove(user);
        if (backlog.changes.isEmpty()) {
            return Optional.empty();
        }
        backlogs.put(user, new Backlog());
        return Optional.of(backlog);
    }

    private void sendNext(Principal user) {
        take(user).ifPresent(backlog -> send(user, backlog.toCommand(), 1));
    }

    private void send(Principal user, Command command, int attempt) {
        var unused = CompletableFuture.completedFuture(command)
                .thenCompose(next -> metadata.submitFor(user, next))
                .whenComplete((result, thrown) -> {
                    ApiError error = thrown == null ? errorOf(result) : ApiError.fromThrowable(thrown);
                    if (error.isSuccess()) {
                        sendNext(user);
                    } else if (error.error().exception() instanceof RetriableException && attempt < MAX_ATTEMPTS) {
                        afterPause.execute(() -> send(user, command, attempt + 1));
                    } else {
                        LOG.warn(
                                "event=queue_subscription_failed user={} reason=\"{}\" action=\"set share.auto.offset.reset=earliest, or new partitions may skip records\"",
                                user,
                                error.messageWithFallback());
                        afterPause.execute(() -> sendNext(user));
                    }
                });
    }

    private static ApiError errorOf(CommandResult result) {
        return result.items().stream()
                .filter(item -> !item.ok())
                .findFirst()
                .map(item -> new ApiError(item.error(), item.message()))
                .orElse(new ApiError(result.error(), result.message()));
    }
}
