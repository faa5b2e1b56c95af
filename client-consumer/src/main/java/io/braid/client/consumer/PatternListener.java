package io.braid.client.consumer;

import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.scan.ListMatchesRequest;
import io.braid.protocol.scan.ListMatchesResponse;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.PatternRoute;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Shows the application partitions instead of {@link PatternSlots}. It lists them only when the application looks at a
 * set. Once that has happened for {@link #onAssigned}, it also announces each new partition before its first record.
 * Thread-safe.
 */
final class PatternListener implements RebalanceListener {
    private static final long MAX_AGE_NS = 2_000_000_000;

    private record Shown(PartitionSet slots, long version, long atNs, PartitionSet partitions) {}

    private final ConsumerParts parts;
    private final Set<NamedPartition> announced = ConcurrentHashMap.newKeySet();
    private volatile boolean announces;
    private volatile RebalanceListener listener;
    private volatile Shown shown = new Shown(PartitionSet.EMPTY, 0, 0, PartitionSet.EMPTY);

    PatternListener(ConsumerParts parts) {
        this.parts = parts;
    }

    RebalanceListener around(RebalanceListener application) {
        listener = application;
        return this;
    }

    /** Converts the fetcher's assignment. */
    PartitionSet assignment(PartitionSet assigned) {
        if (!isSlots(assigned)) {
            return assigned;
        }
        Shown last = shown;
        if (!last.slots().equals(assigned)
                || last.version() != version()
                || System.nanoTime() - last.atNs() > MAX_AGE_NS) {
            last = new Shown(
                    assigned, version(), System.nanoTime(), lazy(assigned, listed -> PartitionSet.ofNamed(listed)
                            .withoutIds()));
            shown = last;
        }
        return last.partitions();
    }

    @Override
    public void onAssigned(PartitionSet added) {
        listener.onAssigned(
                !isSlots(added)
                        ? added
                        : lazy(added, listed -> {
                            announced.addAll(listed);
                            announces = true;
                            return PartitionSet.ofNamed(listed);
                        }));
    }

    @Override
    public void onRevoked(PartitionSet revoked) {
        listener.onRevoked(remove(revoked));
    }

    @Override
    public void onLost(PartitionSet lost) {
        listener.onLost(remove(lost));
    }

    private PartitionSet remove(PartitionSet removed) {
        if (!isSlots(removed)) {
            return removed;
        }
        if (!announces) {
            return lazy(removed, PartitionSet::ofNamed);
        }
        RangeSet slots = removed.rangesOf(nameOf(removed));
        List<NamedPartition> gone =
                announced.stream().filter(name -> slots.contains(name.slot())).toList();
        gone.forEach(announced::remove);
        return PartitionSet.ofNamed(gone);
    }

    /** Returns a future that completes on the event loop once the application knows all partitions in a response. */
    CompletableFuture<Void> announce(ScanFetchResponse response) {
        List<NamedPartition> unknown = !announces
                ? List.of()
                : response.results().stream()
                        .flatMap(result -> Stream.concat(
                                result.route().stream().map(PatternRoute::fetched),
                                result.shards().stream()
                                        .map(shard -> shard.batches().names())))
                        .flatMap(matches -> matches.partitions().stream())
                        .filter(name -> !announced.contains(name))
                        .toList();
        if (unknown.isEmpty()) {
            return CommitOrder.done();
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        parts.tasks.add(() -> {
            try {
                List<NamedPartition> added = parts.shared.get(fetcher -> unknown.stream()
                        .filter(name -> isRead(fetcher, name) && announced.add(name))
                        .toList());
                if (!added.isEmpty()) {
                    listener.onAssigned(PartitionSet.ofNamed(added));
                }
            } finally {
                done.complete(null);
            }
        });
        return done.thenRunAsync(() -> {}, parts.cluster.eventLoop());
    }

    private static boolean isRead(Fetcher fetcher, NamedPartition name) {
        Scan scan = fetcher.scans().of(new TopicPartition(name.topic(), name.partition()));
        return scan != null && scan.mayFetch();
    }

    private static boolean isSlots(PartitionSet set) {
        return !set.isEmpty() && PatternSlots.isName(nameOf(set));
    }

    private static String nameOf(PartitionSet slots) {
        return slots.topics().iterator().next().name();
    }

    private long version() {
        return parts.shared.get(fetcher ->
                fetcher.scans().pattern() == null ? 0 : fetcher.scans().pattern().version);
    }

    private PartitionSet lazy(PartitionSet slots, Function<List<NamedPartition>, PartitionSet> result) {
        String regex = PatternSlots.patternOf(nameOf(slots));
        return PartitionSet.lazy(
                slots.size() + "/" + PatternSlots.COUNT + " of " + regex,
                () -> result.apply(list(regex, slots.rangesOf(nameOf(slots)))));
    }

    private List<NamedPartition> list(String regex, RangeSet slots) {
        if (parts.cluster.eventLoop().inEventLoop()) {
            throw new IllegalStateException(
                    "listing the partitions of a pattern blocks and must not be done on the client's event loop");
        }
        List<NamedPartition> all = new ArrayList<>();
        PartitionCursor from = PartitionCursor.START;
        do {
            ListMatchesResponse page = new Waits(parts)
                    .await(parts.patterns.list(
                            new ListMatchesRequest(regex, slots, from, ScanApis.MAX_LISTED), version()));
            all.addAll(page.matches().partitions());
            from = page.next();
        } while (!from.isStart());
        return all;
    }
}
