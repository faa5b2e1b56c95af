package io.braid.broker.scan;

import io.braid.broker.access.Caller;
import io.braid.broker.fetch.FetchBudget;
import io.braid.broker.handler.DataSignal;
import io.braid.broker.shard.read.ReaderTrails;
import io.braid.broker.view.SkippedRecords;
import io.braid.image.TopicImage;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** The scans of one connection, and its interests in shards, which outlast them. Owned by its event loop. */
final class ScanConnection {
    /** The heap of a watch with its reader, which counts as part of a fetch session. */
    private static final int WATCH_BYTES = 4 << 10;

    private final ScanService service;
    private final Principal user;
    private final Function<TopicImage, MovedSet> moved;
    private final PatternRoutes patterns;
    private final DataSignal signal;
    private final FetchBudget budget;
    private final AtomicLong unsentBytes = new AtomicLong();
    private final Random random = new Random(0);
    private final ArrayDeque<RequestContext> queued = new ArrayDeque<>();
    private final Int2ObjectHashMap<ShardWatch> watches = new Int2ObjectHashMap<>();

    /** The watches to remove when the round ends. */
    private final List<ShardWatch> obsolete = new ArrayList<>();

    /** Null between requests. */
    private ScanRound round;

    private boolean serving;

    /** Null before the first request. */
    private ReaderTrails.Reader reader;

    ScanConnection(
            ScanService service, ConnectionState state, Function<TopicImage, MovedSet> moved, PatternRoutes patterns) {
        this.service = service;
        this.user = state.principal();
        this.moved = moved;
        this.patterns = patterns;
        this.signal = new DataSignal(state.eventLoop());
        this.budget = service.budget().forConnection(user);
    }

    ReaderTrails.Reader reader() {
        return reader;
    }

    DataSignal signal() {
        return signal;
    }

    PatternRoutes patterns() {
        return patterns;
    }

    MovedSet movedOf(TopicImage topic) {
        return moved.apply(topic);
    }

    /** Orders cursors randomly, so that each is sometimes the first, whose batch may exceed every limit. */
    void shuffle(List<ShardCursor> cursors) {
        Collections.shuffle(cursors, random);
    }

    ShardWatch watch(int shardId) {
        ShardWatch watch = watches.get(shardId);
        if (watch == null) {
            watch = new ShardWatch(
                    shardId, signal, service.limits().sessionHeap().tryTake(user, WATCH_BYTES));
            watches.put(shardId, watch);
            if (!watch.isKept()) {
                obsolete.add(watch);
            }
        }
        return watch;
    }

    void onUnavailable(ShardWatch watch) {
        obsolete.add(watch);
    }

    void add(RequestContext request) {
        if (reader == null) {
            reader = SkippedRecords.newReader(Caller.of(request));
        }
        queued.add(request);
        serve();
    }

    private void serve() {
        if (serving) {
            return; // The loop below continues, so that pipelined requests do not deepen the stack.
        }
        serving = true;
        try {
            while (round == null && !queued.isEmpty()) {
                RequestContext request = queued.remove();
                round = new ScanRound(
                        service, this, request, new ScanMemory(service.responses(), budget, unsentBytes, request));
                round.start();
            }
        } finally {
            serving = false;
        }
    }

    void onRoundEnded() {
        round = null;
        obsolete.forEach(this::remove);
        obsolete.clear();
        serve();
    }

    void endWait() {
        if (round != null) {
            round.expire();
        }
    }

    void close() {
        // Even an abandoned request needs a reply, which releases its frame.
        while (!queued.isEmpty()) {
            queued.remove().reply(ScanFetchHandler.failure(Errors.NETWORK_EXCEPTION));
        }
        obsolete.addAll(watches.values());
        if (round == null) {
            onRoundEnded();
        } else {
            round.expire();
        }
    }

    private void remove(ShardWatch watch) {
        if (watches.remove(watch.shardId()) != null) {
            service.limits().sessionHeap().release(user, watch.isKept() ? WATCH_BYTES : 0);
            service.shards()
                    .unregister(watch.shardId(), (snapshots, removal) -> removal.remove(Uuid.ZERO_UUID, 0, watch));
        }
    }
}
