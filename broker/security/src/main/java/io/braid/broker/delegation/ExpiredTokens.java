package io.braid.broker.delegation;

import io.braid.broker.component.Component;
import io.braid.broker.config.key.DelegationTokenKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes expired tokens from the metadata. Only the running broker with the lowest id does so. Thread-safe. */
public final class ExpiredTokens implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiredTokens.class);
    private static final int MAX_PER_COMMAND = 10_000;

    private final int brokerId;
    private final MetadataSource metadata;
    private final long intervalMs;
    private final AtomicBoolean deleting = new AtomicBoolean();

    public ExpiredTokens(int brokerId, MetadataSource metadata, ConfigValues config) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.intervalMs = config.get(DelegationTokenKeys.EXPIRY_CHECK_INTERVAL_MS);
    }

    @Override
    public void schedule(Scheduler scheduler) {
        scheduler.every(intervalMs, () -> delete(metadata.runtime().wallMs()));
    }

    void delete(long nowMs) {
        ClusterImage image = metadata.image();
        if (image.brokers().stream().anyMatch(broker -> !broker.fenced() && broker.id() < brokerId)
                || deleting.getAndSet(true)) {
            return;
        }
        List<String> ids = new ArrayList<>();
        image.delegationTokens().forEach(token -> {
            if (token.isExpired(nowMs)) {
                ids.add(token.id());
            }
        });
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < ids.size(); from += MAX_PER_COMMAND) {
            Command command = new Command.DeleteDelegationTokens(
                    ids.subList(from, Math.min(ids.size(), from + MAX_PER_COMMAND)), nowMs - 1);
            done = done.thenCompose(previous -> metadata.submit(command)).thenAccept(ExpiredTokens::log);
        }
        var unused = done.whenComplete((result, failure) -> deleting.set(false));
    }

    private static void log(CommandResult result) {
        if (result.ok()) {
            LOG.info("event=delegation_tokens_expired count={}", result.value());
        } else { // the next check tries again
            LOG.warn("event=delegation_tokens_not_deleted reason=\"{}\"", result.message());
        }
    }
}
