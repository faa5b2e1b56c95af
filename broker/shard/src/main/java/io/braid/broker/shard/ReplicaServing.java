package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.EntryRun;
import io.braid.log.read.EntryReader;
import io.braid.log.read.EntryView;
import io.braid.log.read.LsnDeletedException;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the followers of a shard. Fetches are recorded on arrival and processed together at the end of the shard
 * thread's poll, after its appends and commits. A fetch that finds no entries waits, and the next append completes it
 * without further messages between the leader session and the shard. Owned by the shard thread; entries are read on
 * other threads.
 */
final class ReplicaServing extends ShardComponent<ShardHost> {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaServing.class);

    /** The maximum number of attempts for a read that fails because of segment deletion or log truncation. */
    private static final int MAX_READ_ATTEMPTS = 3;

    private final List<Served> fetches = new ArrayList<>();
    /** The fetches that wait for entries, one per interest. */
    private final Map<ReplicaInterest, Served> waiting = new LinkedHashMap<>();
    /** The readers by broker id. Each remembers its position in the log. */
    private final Map<Integer, EntryReader> readers = new HashMap<>();

    /** The LSN of the last failed read, whose repetitions are not logged. */
    private final AtomicLong unreadableLsn = new AtomicLong(-1);

    private long reportedNextLsn = -1;
    private long reportedCommitLsn = -1;

    private record Served(
            ReplicaFetch fetch, ReplicaInterest interest, Executor reads, Consumer<FetchResult> response) {}

    ReplicaServing(ShardHost host) {
        super(host);
    }

    /** Responds to a follower at the end of this poll, or later if the fetch waits for entries. */
    void add(ReplicaFetch fetch, ReplicaInterest interest, Executor reads, Consumer<FetchResult> response, long nowMs) {
        if (host.offline() || (!replica.leads() && needsGap(fetch))) {
            response.accept(replica.respond(fetch).failed(Errors.KAFKA_STORAGE_ERROR));
            return;
        }
        replica.onFetch(fetch, nowMs);
        if (interest != null) {
            forget(interest); // Replaces the earlier fetch, even if this poll appends entries.
        }
        fetches.add(new Served(fetch, interest, reads, response));
        host.markDirty();
    }

    /** Returns whether the response depends on lost entries. They may include the start of an epoch that this log does not know. */
    private boolean needsGap(ReplicaFetch fetch) {
        long gapEndLsn = host.following().gapEndLsn();
        return fetch.fetchLsn() < gapEndLsn
                || (gapEndLsn > 0
                        && !log.damage().areTablesComplete()
                        && replica.respond(fetch)
                                .divergence()
                                .filter(end -> end.leaderEpoch() != fetch.lastEpoch() && end.endLsn() <= gapEndLsn)
                                .isPresent());
    }

    /** Records a follower's position without responding. */
    void acknowledge(ReplicaFetch fetch, long nowMs) {
        if (!host.offline()) {
            replica.onFetch(fetch, nowMs);
            host.markDirty();
        }
    }

    /** Cancels the waiting fetch with this interest without responding. */
    @SuppressWarnings("ReferenceEquality")
    void forget(ReplicaInterest interest) {
        waiting.remove(interest);
        fetches.removeIf(served -> served.interest() == interest);
    }

    /** Ends a poll: notifies the waiting fetches of any updates and processes the new fetches. */
    void finish() {
        long commitLsn = replica.commitLsn();
        if (reportedNextLsn != replica.nextLsn()) {
            serveWaiting();
        } else if (reportedCommitLsn != commitLsn) {
            waiting.keySet().forEach(interest -> interest.onCommit(host.shardId(), replica.leaderEpoch(), commitLsn));
        }
        reportedNextLsn = replica.nextLsn();
        reportedCommitLsn = commitLsn;
        for (int i = 0; i < fetches.size(); i++) {
            serveOrWait(fetches.get(i));
        }
        fetches.clear();
    }

    /**
     * Serves the fetches that arrived before this broker learned that it leads, or redirects them to the new leader.
     */
    void onRoleChanged(long nowMs) {
        waiting.values().forEach(served -> replica.onFetch(served.fetch(), nowMs));
        fetches.forEach(served -> replica.onFetch(served.fetch(), nowMs));
        serveWaiting();
    }

    /** Re-evaluates all waiting fetches after an assignment, an append or a truncation. */
    void serveWaiting() {
        if (!waiting.isEmpty()) {
            List<Served> all = List.copyOf(waiting.values());
            waiting.clear();
            all.forEach(this::serveOrWait);
        }
    }

    /** Fails all fetches because the log is unusable. */
    void fail(Errors error) {
        List<Served> all = new ArrayList<>(waiting.values());
        all.addAll(fetches);
        waiting.clear();
        fetches.clear();
        all.forEach(served ->
                served.response().accept(replica.respond(served.fetch()).failed(error)));
    }

    private void serveOrWait(Served served) {
        FetchResult response = replica.respond(served.fetch());
        if (response.matches() && !replica.tracks(served.fetch())) {
            // The follower has left the ISR since this fetch arrived, and must report its position again.
            served.response().accept(response.failed(Errors.UNKNOWN_LEADER_EPOCH));
        } else if (replica.hasEntriesFor(served.fetch(), response)) {
            EntryReader reader = readers.computeIfAbsent(served.fetch().brokerId(), id -> new EntryReader());
            EntryView view = log.entries();
            host.thread().handOff(served.reads(), () -> read(served, response, reader, view, 1));
        } else if (response.matches() && served.interest() != null) {
            waiting.put(served.interest(), served);
            served.interest().onCommit(host.shardId(), response.leaderEpoch(), response.commitLsn());
        } else if (served.fetch().leaderEpoch() > replica.leaderEpoch() && served.interest() != null) {
            waiting.put(served.interest(), served); // The follower learned of our election before we did.
        } else {
            served.response().accept(response);
        }
    }

    private void read(Served served, FetchResult response, EntryReader reader, EntryView view, int attempt) {
        FetchResult whole;
        try {
            EntryRun run;
            synchronized (reader) { // Two reads for one follower would share the reader's position.
                run = reader.read(
                        view, served.fetch().fetchLsn(), served.fetch().maxBytes(), PooledByteBufAllocator.DEFAULT);
            }
            whole = response.with(run);
        } catch (LsnDeletedException e) {
            whole = response.failed(Errors.OFFSET_OUT_OF_RANGE);
        } catch (SegmentDeletedException e) {
            if (attempt < MAX_READ_ATTEMPTS && readAgain(served, reader, attempt)) {
                return;
            }
            whole = response.failed(Errors.NOT_LEADER_OR_FOLLOWER);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            // A shortage of buffer memory is temporary, and the follower retries.
            long lsn = served.fetch().fetchLsn();
            if (unreadableLsn.getAndSet(lsn) != lsn) {
                LOG.error("event=replica_read_failed shard={} lsn={}", host.shardId(), lsn, e);
            }
            whole = response.failed(Errors.KAFKA_STORAGE_ERROR);
        }
        served.response().accept(whole);
    }

    /**
     * Retries a read after checking leadership again, because a truncated log may now hold another leader's entries.
     */
    private boolean readAgain(Served served, EntryReader reader, int attempt) {
        return host.thread().submit(nowMs -> {
            FetchResult response = replica.respond(served.fetch());
            if (replica.hasEntriesFor(served.fetch(), response)) {
                EntryView view = log.entries();
                served.reads().execute(() -> read(served, response, reader, view, attempt + 1));
            } else {
                served.response().accept(response);
            }
        });
    }
}
