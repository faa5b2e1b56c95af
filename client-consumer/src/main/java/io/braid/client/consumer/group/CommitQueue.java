package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import io.braid.client.network.Backoff;
import io.braid.protocol.scan.Matches;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Queues offset commits and sends one request at a time, so that the commits of a partition take effect in order
 * despite retries. Waiting commits are merged, keeping the newest offset of each partition. An offset from a failed
 * request is requeued unless a newer one is waiting. Owned by the member's event loop; does no I/O.
 */
final class CommitQueue {
    /** Limits how much one request makes the coordinator write, because Kafka limits a batch to 1 MB. */
    static final int MAX_REQUEST_BYTES = 512 << 10;

    private static final int BYTES_PER_PARTITION = 64;

    private final String groupId;
    private final Backoff backoff;
    private final Map<TopicPartition, Entry> waiting = new LinkedHashMap<>();
    private final Set<Commit> open = new LinkedHashSet<>();
    private final List<Commit> finished = new ArrayList<>();
    private Map<TopicPartition, Entry> inFlight = Map.of();
    private PartitionSet revokedInFlight = PartitionSet.EMPTY; // partitions reassigned since the request was sent
    private Map<String, Uuid> idsInFlight = Map.of();

    /**
     * An offset to commit.
     *
     * @param commits the commits that are waiting for this offset or a newer one
     * @param topicId null if it is unknown
     * @param version a metadata version by which that topic had been created
     */
    private record Entry(OffsetAndMetadata offset, List<Commit> commits, Uuid topicId, long version) {
        boolean wanted() {
            return commits.stream().anyMatch(commit -> !commit.done());
        }
    }

    CommitQueue(String groupId, Backoff backoff) {
        this.groupId = groupId;
        this.backoff = backoff;
    }

    /**
     * Queues a commit after all earlier ones.
     *
     * @param routed returns the current id of a topic that is not named, or null. Retries keep that id
     */
    Commit add(
            Map<TopicPartition, OffsetAndMetadata> offsets,
            Matches named,
            Function<String, Uuid> routed,
            long deadlineNs) {
        Map<String, Uuid> ids = new HashMap<>();
        named.partitions().stream()
                .filter(name -> !name.topicId().equals(Uuid.ZERO_UUID))
                .forEach(name -> ids.put(name.topic(), name.topicId()));
        Commit commit = new Commit(offsets.size(), deadlineNs);
        if (offsets.isEmpty()) {
            commit.finish();
            return commit;
        }
        open.add(commit);
        offsets.forEach((partition, offset) -> {
            Entry before = waiting.remove(partition);
            List<Commit> commits = new ArrayList<>(before == null ? List.of() : before.commits());
            commits.add(commit);
            waiting.put(
                    partition,
                    new Entry(offset, commits, ids.computeIfAbsent(partition.topic(), routed), named.version()));
        });
        return commit;
    }

    /** Returns the incomplete commits. */
    Collection<Commit> open() {
        return List.copyOf(open);
    }

    /**
     * Returns the offsets to send now, which may be none. They are in flight until {@link #onOutcomes} or
     * {@link #onNoResponse} is called.
     */
    Map<TopicPartition, OffsetAndMetadata> next(long nowNs) {
        if (!inFlight.isEmpty() || waiting.isEmpty() || backoff.remainingNs(nowNs) > 0) {
            return Map.of();
        }
        inFlight = new LinkedHashMap<>();
        idsInFlight = new HashMap<>();
        Map<TopicPartition, OffsetAndMetadata> batch = new LinkedHashMap<>();
        Iterator<Map.Entry<TopicPartition, Entry>> entries = waiting.entrySet().iterator();
        int bytes = 0;
        while (entries.hasNext() && bytes < MAX_REQUEST_BYTES) {
            Map.Entry<TopicPartition, Entry> next = entries.next();
            if (!admitId(next.getKey().topic(), next.getValue().topicId())) {
                break;
            }
            entries.remove();
            inFlight.put(next.getKey(), next.getValue());
            OffsetAndMetadata offset = next.getValue().offset();
            batch.put(next.getKey(), offset);
            bytes += BYTES_PER_PARTITION
                    + groupId.length()
                    + next.getKey().topic().length()
                    + offset.metadata().length();
        }
        return batch;
    }

    /** A request has provided ids for all its topics or for none, and only one for each name. */
    private boolean admitId(String topic, Uuid id) {
        return id == null
                ? idsInFlight.isEmpty()
                : (inFlight.isEmpty() || !idsInFlight.isEmpty())
                        && id.equals(idsInFlight.computeIfAbsent(topic, name -> id));
    }

    /** Returns the topic ids that callers provided for the offsets in flight. */
    Map<String, Uuid> idsInFlight() {
        return idsInFlight;
    }

    /** Returns whether a topic that the coordinator does not know at a metadata version had been created by then. */
    boolean wasCreatedBy(TopicPartition partition, long version) {
        Entry entry = inFlight.get(partition);
        return entry != null && entry.version() <= version;
    }

    /** Returns the time of the next send or expiry, or {@code Long.MAX_VALUE} if there is none. */
    long nextNs(long nowNs) {
        if (open.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long nextNs = nextExpiryNs();
        if (inFlight.isEmpty() && !waiting.isEmpty()) {
            nextNs = Math.min(nextNs, nowNs + backoff.remainingNs(nowNs));
        }
        return nextNs;
    }

    long nextExpiryNs() {
        return open.stream().mapToLong(commit -> commit.deadlineNs).min().orElse(Long.MAX_VALUE);
    }

    /** Fails the commits whose deadline has passed. */
    void expire(long nowNs) {
        boolean some = false;
        for (Commit commit : open()) {
            if (nowNs - commit.deadlineNs >= 0) {
                some = true;
                finish(
                        commit,
                        commit.expire(
                                new TimeoutException("offsets of group " + groupId + " were not committed in time")));
            }
        }
        if (some) {
            waiting.values().removeIf(entry -> !entry.wanted());
        }
    }

    /**
     * Handles the coordinator's response.
     *
     * @param member whether a group member sent the request. If so, a stale epoch is retriable, because
     *     {@link #onGone} reports lost partitions.
     */
    void onOutcomes(Map<TopicPartition, Errors> outcomes, boolean member, long nowNs) {
        Map<TopicPartition, Entry> sent = takeInFlight();
        boolean again = false;
        for (Map.Entry<TopicPartition, Entry> one : sent.entrySet()) {
            Errors error = outcomes.getOrDefault(one.getKey(), Errors.UNKNOWN_SERVER_ERROR);
            if (error == Errors.NONE) {
                settle(one.getValue(), Optional.empty());
            } else if (isRetriable(error, member)) {
                again = true;
                putBack(one.getKey(), one.getValue());
            } else {
                settle(one.getValue(), Optional.of(failure(error, one.getKey())));
            }
        }
        revokedInFlight = PartitionSet.EMPTY;
        if (again) {
            backoff.pause(nowNs);
        } else {

            backoff.reset();
        }
    }

    /** Requeues the offsets of a request whose outcome is unknown. Repeating a commit is harmless. */
    void onNoResponse(long nowNs) {
        takeInFlight().forEach(this::putBack);
        revokedInFlight = PartitionSet.EMPTY;
        backoff.pause(nowNs);
    }

    private Map<TopicPartition, Entry> takeInFlight() {
        Map<TopicPartition, Entry> sent = inFlight;
        inFlight = Map.of();
        return sent;
    }

    private void putBack(TopicPartition partition, Entry entry) {
        Entry newer = waiting.get(partition);
        if (Ownership.covers(revokedInFlight, partition)) {
            settle(entry, Optional.of(reassigned(partition)));
        } else if (newer != null) {
            newer.commits().addAll(entry.commits());
        } else if (entry.wanted()) {
            waiting.put(partition, entry);
        }
    }

    private static boolean isRetriable(Errors error, boolean member) {
        return switch (error) {
            case REBALANCE_IN_PROGRESS, STALE_MEMBER_EPOCH, ILLEGAL_GENERATION -> member;
            default -> error.exception() instanceof RetriableException;
        };
    }

    private RuntimeException failure(Errors error, TopicPartition partition) {
        return switch (error) {
            case REBALANCE_IN_PROGRESS,
                    STALE_MEMBER_EPOCH,
                    ILLEGAL_GENERATION,
                    UNKNOWN_MEMBER_ID,
                    FENCED_MEMBER_EPOCH,
                    FENCED_INSTANCE_ID -> commitFailed(partition, error.message());
            default -> error.exception(error.message() + " group=" + groupId + " partition=" + partition);
        };
    }

    private CommitFailedException commitFailed(TopicPartition partition, String reason) {
        return new CommitFailedException(
                "the offset of " + partition + " was not committed for group " + groupId + ": " + reason);
    }

    /** Fails the waiting commits of partitions that the member no longer owns, and prevents retries of them. */
    void onGone(PartitionSet partitions) {
        if (!inFlight.isEmpty()) {
            revokedInFlight = revokedInFlight.union(partitions);
        }
        List<TopicPartition> removed = waiting.keySet().stream()
                .filter(partition -> Ownership.covers(partitions, partition))
                .toList();
        removed.forEach(partition -> settle(waiting.remove(partition), Optional.of(reassigned(partition))));
    }

    private CommitFailedException reassigned(TopicPartition partition) {
        return commitFailed(partition, "the partition was assigned to another member");
    }

    /** Fails all waiting and in-flight commits. */
    void failAll(RuntimeException reason) {
        for (Commit commit : open()) {
            finish(commit, commit.expire(reason));
        }
        waiting.clear();
        inFlight = Map.of(); // a late response will find nothing to complete
    }

    /** Returns the error for committing a partition that the member does not own. */
    CommitFailedException notOwned(TopicPartition partition) {
        return commitFailed(partition, "the partition is not assigned to this member");
    }

    private void settle(Entry entry, Optional<RuntimeException> outcome) {
        entry.commits().forEach(commit -> finish(commit, commit.settle(outcome)));
    }

    private void finish(Commit commit, boolean justDone) {
        if (justDone) {
            open.remove(commit);
            finished.add(commit);
        }
    }

    /** Returns the commits that have completed since the last call, in order of completion. */
    List<Commit> takeFinished() {
        List<Commit> taken = List.copyOf(finished);
        finished.clear();
        return taken;
    }
}
