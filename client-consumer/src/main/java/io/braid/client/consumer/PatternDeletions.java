package io.braid.client.consumer;

import io.braid.client.PrefixListener;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.scan.ListMatchesRequest;
import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/**
 * Finds the deleted topics among those that the application knows from a scanned pattern. The group assigns slots, so a
 * deletion causes no rebalance. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class PatternDeletions implements PrefixListener {
    private static final int TOPICS_PER_ROUND = 500;
    private static final long ROUND_NS = 100_000_000;

    private final ConsumerParts parts;
    private final Set<String> suspects = new LinkedHashSet<>();
    private CompletableFuture<?> round = CommitOrder.done();
    private long roundNs = System.nanoTime();
    private long changedVersion;
    private boolean listening;

    PatternDeletions(ConsumerParts parts) {
        this.parts = parts;
    }

    void poll(ScannedPattern pattern, long nowNs) {
        if (!round.isDone() || nowNs - roundNs < ROUND_NS || !hasTopics()) {
            return;
        }
        roundNs = nowNs;
        if (!listening) {
            listening = true;
            parts.cluster.addPrefixListener(this);
        }
        parts.shared.change(fetcher -> {
            fetcher.ids.delivered.withPrefix(parts.cluster::watchPrefix);
            fetcher.ids.announced.withPrefix(parts.cluster::watchPrefix);
        });
        for (String topic : suspects.stream().limit(TOPICS_PER_ROUND).toList()) {
            suspects.remove(topic);
            // Lookups share a request, but an empty result does not prove a deletion.
            var lookup = parts.cluster.lookUp(topic);
            round = round.thenCompose(previous -> lookup)
                    .thenCompose(found -> found.isEmpty()
                                    || isKnownAsAnother(topic, found.get().id())
                            ? check(pattern, topic)
                            : CommitOrder.done())
                    .exceptionally(failure -> {
                        suspects.add(topic);
                        return null;
                    });
        }
    }

    private boolean isKnownAsAnother(String topic, Uuid id) {
        return parts.shared.get(fetcher -> fetcher.ids.differs(topic, id));
    }

    private boolean isBuffered(String topic) {
        return parts.shared.get(fetcher -> !fetcher.ids.of(topic).equals(Uuid.ZERO_UUID));
    }

    /** Removes the rows of a topic and revokes its partitions, if it has been deleted or re-created. */
    CompletableFuture<Void> check(ScannedPattern pattern, String topic) {
        var request = new ListMatchesRequest(
                pattern.regex, RangeSet.range(0, PatternSlots.COUNT), new PartitionCursor(topic, 0), 1);
        return parts.patterns
                .list(request, Math.max(changedVersion, parts.shared.get(fetcher -> pattern.version)))
                .thenAccept(page -> {
                    Matches found = page.matches();
                    boolean exists = found.partitions().stream()
                            .anyMatch(name -> name.topic().equals(topic));
                    parts.shared.change(fetcher -> {
                        if (exists) {
                            pattern.keyOf(found, 0);
                        } else {
                            pattern.keys.delete(topic, found.version());
                        }
                    });
                    Uuid id = exists ? found.partitions().get(0).topicId() : Uuid.ZERO_UUID;
                    parts.tasks.add(() -> parts.listener.revokeDeleted(topic, id, found.version()));
                });
    }

    @Override
    public boolean hasTopics() {
        return parts.shared.get(fetcher -> fetcher.scans.pattern() != null
                && !(fetcher.ids.delivered.isEmpty() && fetcher.ids.announced.isEmpty()));
    }

    @Override
    public void onChanged(List<String> topics, long version) {
        changedVersion = Math.max(changedVersion, version);
        topics.stream()
                .filter(topic -> isKnownAsAnother(topic, Uuid.ZERO_UUID) || isBuffered(topic))
                .forEach(suspects::add);
    }

    @Override
    public void onChangesLost(long version) {
        changedVersion = Math.max(changedVersion, version);
        parts.shared.change(fetcher -> {
            suspects.addAll(fetcher.ids.delivered.names());
            suspects.addAll(fetcher.ids.announced.names());
        });
    }
}
