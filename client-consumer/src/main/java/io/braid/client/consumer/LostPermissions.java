package io.braid.client.consumer;

import io.braid.client.consumer.group.GroupMember;
import io.braid.client.network.Failures;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.scan.ListMatchesRequest;
import io.braid.protocol.scan.PatternSlots;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Reports topics that have disappeared because the consumer lost its permissions. Routes and a pattern's assignment omit
 * such topics like deleted ones, so no fetch receives the error. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class LostPermissions {
    private final ConsumerParts parts;
    private boolean probing;
    private int turn;

    LostPermissions(ConsumerParts parts) {
        this.parts = parts;
    }

    /** Probes the assigned topics that have lost their routes, in turns, for as long as there are any. */
    void onVanished() {
        if (!probing) {
            probing = true;
            later(this::probeVanished);
        }
    }

    private void probeVanished() {
        List<String> vanished = parts.shared.get(Fetcher::vanishedTopics);
        probing = !vanished.isEmpty();
        if (probing) {
            String topic = vanished.get(Math.floorMod(turn++, vanished.size()));
            reportIfDenied(
                            topic,
                            parts.cluster
                                    .countPartitions(topic)
                                    .thenAccept(count -> count.ifPresent(any -> fetchRoute(topic))))
                    .thenRun(() -> later(this::probeVanished));
        }
    }

    /** The metadata watch does not report that a permission has returned. */
    private void fetchRoute(String topic) {
        if (parts.shared.get(Fetcher::vanishedTopics).contains(topic)
                && parts.cluster.routing().topic(topic).isEmpty()) {
            parts.cluster.release(topic);
            parts.cluster.use(topic);
        }
    }

    /** Probes once if a pattern's member is left without partitions. */
    void onRemoved(PartitionSet removed) {
        if (removed.isEmpty() || !isIdlePattern()) {
            return;
        }
        String name = removed.topics().iterator().next().name();
        later(() -> {
            if (isIdlePattern() && PatternSlots.isName(name)) {
                String regex = PatternSlots.patternOf(name);
                reportIfDenied(
                        regex,
                        parts.patterns.list(
                                new ListMatchesRequest(regex, removed.rangesOf(name), PartitionCursor.START, 1), 0));
            } else if (isIdlePattern()) {
                reportIfDenied(name, parts.cluster.countPartitions(name));
            }
        });
    }

    private boolean isIdlePattern() {
        return parts.member.filter(GroupMember::subscribesToPattern).isPresent()
                && parts.shared.get(Fetcher::assignment).isEmpty();
    }

    private CompletableFuture<?> reportIfDenied(String name, CompletableFuture<?> probe) {
        return probe.exceptionally(failure -> {
            if (Failures.cause(failure) instanceof TopicAuthorizationException) {
                var denied = new TopicAuthorizationException(
                        "no longer authorized to read " + name + "; grant READ to this consumer's user", Set.of(name));
                parts.shared.change(fetcher -> fetcher.report(denied));
                parts.shared.signal();
            }
            return null;
        });
    }

    private void later(Runnable task) {
        if (!parts.closed()) {
            parts.cluster.schedule(parts.config.client().retryBackoffMax().toNanos(), task);
        }
    }
}
