package io.braid.broker.scan;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.LongPoll;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.shard.Shards;
import io.braid.image.ClusterImage;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScanFetchResponse;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * One ScanFetch request from its arrival to its response. Each pass takes snapshots of the shards that have changed,
 * reads their logs, looks up transactions, and then responds or waits for a signal.
 *
 * <p>The steps run one at a time. The connection's event loop runs all of them if the shard threads are idle and the
 * batches are recent, and it always starts and concludes a pass.
 */
final class ScanRound {

    /** The maximum wait while request memory is scarce. */
    private static final int SCARCE_MEMORY_WAIT_MS = 500;

    /** After this many passes, the round pauses before each wait, so that not every unselected batch starts a pass. */
    private static final int EAGER_PASSES = 8;

    /** The event loop itself takes the snapshots of up to this many shards. */
    private static final int FEW_SHARDS = 128;

    private final NodeRuntime runtime;
    private final ScanService service;
    private final ScanConnection connection;
    private final RequestContext context;
    private final ScanFetchRequest request;
    private final EventExecutor eventLoop;
    private final ScanMemory memory;
    private final ReadQuota quota;
    private final int maxBytes;
    private final LongPoll poll;
    private final List<SelectionScan> selections = new ArrayList<>();

    /** The cursors of the shards in the current pass, and the scans of those that have entries to read. */
    private final List<ShardCursor> active = new ArrayList<>();

    private final List<LogScan> scans = new ArrayList<>();

    private ScannedKeys keys = ScannedKeys.NONE;
    private long imageVersion = Long.MIN_VALUE;
    private int passes;

    ScanRound(ScanService service, ScanConnection connection, RequestContext context, ScanMemory memory) {
        this.runtime = context.runtime();
        this.service = service;
        this.connection = connection;
        this.context = context;
        this.request = (ScanFetchRequest) context.body();
        this.eventLoop = context.connection().eventLoop();
        this.memory = memory;
        this.quota = service.quotas().apply(context);
        this.maxBytes = Math.max(
                1,
                Math.min(
                        request.maxBytes(),
                        Math.min(service.limits().maxResponseBytes(), ScanFetchHandler.MAX_RESPONSE_BYTES)));
        int limitMs = context.isMemoryScarce()
                ? SCARCE_MEMORY_WAIT_MS
                : service.limits().maxWaitMs();
        this.poll = new LongPoll(runtime, eventLoop, Math.min(request.maxWaitMs(), limitMs), () -> run(this::pass));
    }

    void start() {
        context.guardResponse(memory);
        for (ScanFetchRequest.Selection selection : request.selections()) {
            selections.add(new SelectionScan(selection));
            keys = keys.with(selection);
        }
        run(this::pass);
    }

    /** Moves the deadline to now. A pass that is in flight then responds with whatever it finds. */
    void expire() {
        poll.expire();
    }

    private void pass() {
        passes++;
        if (context.connection().closed()) {
            respond(ScanFetchHandler.failure(Errors.NETWORK_EXCEPTION));
            return;
        }
        connection.signal().reset();
        checkMetadata();
        long nowNs = runtime.nowNs();
        Map<ShardWatch, List<ShardCursor>> changed = changedShards(nowNs);
        AtomicInteger pending = new AtomicInteger(changed.size() + 1);
        Runnable onDone = () -> {
            if (pending.decrementAndGet() == 0) {
                eventLoop.execute(() -> run(this::read));
            }
        };
        changed.forEach((watch, cursors) -> {
            active.addAll(cursors);
            cursors.forEach(ShardCursor::awaitSnapshot);
            Shards.ShardRead capture = (shard, removal) -> watch.capture(shard, cursors, keys, nowNs);
            if (changed.size() <= FEW_SHARDS) {
                service.shards().readInline(watch.shardId(), capture, onDone);
            } else {
                service.shards().read(watch.shardId(), capture, onDone);
            }
        });
        if (pending.decrementAndGet() == 0) {
            read();
        }
    }

    private void checkMetadata() {
        ClusterImage image = service.metadata().image();
        if (image.version() != imageVersion) {
            imageVersion = image.version();
            Caller caller = Caller.of(context);
            selections.forEach(selection -> selection.check(service, connection, caller, image));
        }
    }

    /** Returns the shards that need a snapshot, each with all its cursors, so that they reach the same end. */
    private Map<ShardWatch, List<ShardCursor>> changedShards(long nowNs) {
        Map<ShardWatch, List<ShardCursor>> changed = new LinkedHashMap<>();
        for (SelectionScan selection : selections) {
            for (ShardCursor cursor : selection.cursors()) {
                if (!cursor.watch().isIdleAt(cursor.position(), keys, nowNs)) {
                    changed.computeIfAbsent(cursor.watch(), watch -> new ArrayList<>(1));
                }
            }
        }
        for (SelectionScan selection : selections) {
            for (ShardCursor cursor : selection.cursors()) {
                List<ShardCursor> ofShard = changed.get(cursor.watch());
                if (ofShard != null) {
                    ofShard.add(cursor);
                }
            }
        }
        return changed;
    }

    private void read() {
        checkMetadata(); // A pattern must know the topic of every batch in the snapshots.
        connection.shuffle(active);
        for (ShardCursor cursor : active) {
            if (cursor.isUnavailable()) {
                connection.onUnavailable(cursor.watch());
            } else if (cursor.scan() != null) {
                scans.add(cursor.scan());
            }
        }
        if (scans.isEmpty()) {
            conclude();
            return;
        }
        // The quota is checked here and not on arrival, because many requests may wait for the same records.
        ScanShares shares =
                new ScanShares(scans, memory.reserve(Math.min(maxBytes, quota.allowedBytes())), memory::tryCover);
        if (shares.read(false)) {
            lookUpOutcomes();
        } else {
            onReader(() -> {
                shares.read(true);
                lookUpOutcomes();
            });
        }
    }

    private void lookUpOutcomes() {
        ScanOutcomes outcomes = new ScanOutcomes(scans, request.readCommitted());
        if (outcomes.isEmpty()) {
            onEventLoop(this::conclude);
            return;
        }
        Runnable apply = () -> {
            outcomes.apply();
            onEventLoop(this::conclude);
        };
        outcomes.query(service.shards(), () -> {
            if (outcomes.needsReader()) {
                onReader(apply);
            } else {
                onEventLoop(apply);
            }
        });
    }

    private void conclude() {
        // A move deletes the original copy only after this broker's image shows the switch. An image that is newer
        // than the snapshots therefore lists every partition whose batches they lack.
        checkMetadata();
        long nowNs = runtime.nowNs();
        active.forEach(cursor -> cursor.checkExpiry(service.skipped(), nowNs));
        int bytes = 0;
        int nameBytes = 0;
        boolean downloading = false;
        for (LogScan scan : scans) {
            bytes += scan.sizeInBytes();
            nameBytes += scan.nameBytes();
            downloading |= scan.download().isPresent();
        }
        int missingBytes = Math.max(downloading ? 1 : 0, Math.min(request.minBytes(), maxBytes)) - bytes;
        if (missingBytes <= 0 || poll.isDue() || endsWait()) {
            memory.hold(bytes + nameBytes);
            quota.charge(bytes);
            respond(response());
        } else {
            if (downloading) {
                connection.signal().wakeAfter(scans.stream().flatMap(scan -> scan.download().stream()));
            }
            await(missingBytes);
        }
    }

    private boolean endsWait() {
        return selections.isEmpty()
                || selections.stream().anyMatch(SelectionScan::endsWait)
                || active.stream().anyMatch(ShardCursor::endsWait);
    }

    /** Releases the batches of this pass, and parks the round. */
    private void await(int bytes) {
        active.forEach(ShardCursor::endPass);
        active.clear();
        scans.clear();
        memory.hold(0);
        poll.park(connection.signal(), bytes, passes > EAGER_PASSES);
    }

    private ScanFetchResponse response() {
        try {
            List<ScanFetchResponse.Result> results = new ArrayList<>(selections.size());
            selections.forEach(selection -> results.add(selection.result(memory, service.traffic())));
            return new ScanFetchResponse(Errors.NONE, quota.throttleTimeMs(), results);
        } catch (ApiException e) {
            return ScanFetchHandler.failure(Errors.forException(e));
        }
    }

    private void respond(ScanFetchResponse response) {
        context.reply(response);
        end();
    }

    private void end() {
        if (poll.close()) {
            connection.signal().reset();
            connection.onRoundEnded();
        }
    }

    private void onReader(Runnable step) {
        service.readers().execute(() -> run(step));
    }

    private void onEventLoop(Runnable step) {
        if (eventLoop.inEventLoop()) {
            run(step);
        } else {
            eventLoop.execute(() -> run(step));
        }
    }

    /** Runs a step, whose failure closes only this connection. */
    private void run(Runnable step) {
        try {
            step.run();
        } catch (RejectedExecutionException e) {
            memory.release(); // The node is stopping.
        } catch (RuntimeException | StackOverflowError e) {
            context.fail(e);
            eventLoop.execute(this::end);
        }
    }
}
