package io.braid.broker.http.record.read;

import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.SharedCapacity.Lease;
import io.braid.image.Erasures;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the records that a page has fetched but not returned, for the request that continues it. A leader sends whole batches, which can
 * be many times as large as a page. A cursor never depends on them: without them, the request fetches again. Thread-safe.
 */
public final class PageLeftovers {
    private static final int KEEP_SECONDS = 5;

    private static final List<String> SHAPING_PARAMETERS = RecordQuery.PARAMETERS.stream()
            .filter(name -> !Set.of("from", "until", "limit", "maxBytes").contains(name))
            .toList();

    /**
     * The state of a read after a page.
     *
     * @param lastEpoch the leader epoch of the last fetched batch
     * @param memory covers the merge
     */
    record Rest(RecordMerge merge, int lastEpoch, Lease memory) {}

    /** @param reader everything else that the records and their visibility depend on */
    private record Key(List<Object> reader, Map<Integer, Long> offsets, String epochs) {}

    private static final class Kept {
        final Rest rest;
        Future<?> expiry; // published by the map

        Kept(Rest rest) {
            this.rest = rest;
        }
    }

    private final Cluster cluster;
    private final Map<Key, Kept> kept = new ConcurrentHashMap<>();

    public PageLeftovers(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Returns a request's access, or empty if it must not keep records. Call it before the request fetches. */
    public Optional<Slot> slot(Call call, TopicImage topic, RecordQuery query) {
        Erasures erasures = cluster.image().erasures();
        if (topic.isView()
                || query.start().kind() == RecordQuery.StartKind.LAST
                || (erasures.unfinished() > 0 && erasures.names(topic.name()))) {
            return Optional.empty();
        }
        List<Object> reader = new ArrayList<>(List.of(
                call.caller().principal(), call.holder(), topic.id(), erasures.lastVersion(), query.maxValue()));
        SHAPING_PARAMETERS.forEach(name -> reader.add(call.query().text(name)));
        return Optional.of(new Slot(call, reader));
    }

    /** The kept records of equal requests by one reader. */
    public final class Slot {
        private final Call call;
        private final List<Object> reader;

        private Slot(Call call, List<Object> reader) {
            this.call = call;
            this.reader = reader;
        }

        /**
         * Removes the records at a position. The caller must check with the leaders that it may still return them, and close the lease.
         *
         * @param epochs the current leader epochs
         */
        Optional<Rest> take(Map<Integer, Long> offsets, String epochs) {
            return Optional.ofNullable(kept.remove(new Key(reader, offsets, epochs)))
                    .map(found -> {
                        found.expiry.cancel(false);
                        return found.rest;
                    })
                    .filter(rest -> rest.memory().makeIrrevocable());
        }

        /** Keeps the records at a position if there is spare memory. */
        void keep(Map<Integer, Long> offsets, String epochs, RecordMerge merge, int lastEpoch) {
            Lease memory = call.memory().forCache();
            if (!memory.tryGrowTo(merge.heldBytes() + (long) RecordMerge.PARTITION_BYTES * offsets.size())) {
                return;
            }
            Key key = new Key(reader, offsets, epochs);
            Kept entry = new Kept(new Rest(merge, lastEpoch, memory));
            Runnable drop = () -> {
                if (kept.remove(key, entry)) {
                    discard(entry);
                }
            };
            entry.expiry = call.client().eventLoop().schedule(drop, KEEP_SECONDS, TimeUnit.SECONDS);
            memory.makeRevocable(drop);
            Kept replaced = kept.put(key, entry);
            if (replaced != null) {
                discard(replaced);
            }
            if (memory.isClosed() || entry.expiry.isDone()) { // before the entry was in the map
                drop.run();
            }
        }
    }

    private static void discard(Kept entry) {
        entry.expiry.cancel(false);
        entry.rest.memory().close();
    }
}
