package io.braid.broker.reader;

import io.braid.broker.access.Caller;
import io.braid.broker.operations.PartitionOperations;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.Errors;

/** Fetches existing records for one reader. Owned by the event loop, where its futures complete. */
record DirectReads(SharedReader reader, Caller caller, EventExecutor loop, TopicImage topic) {
    private static final int FIRST_RETRY_MS = 20;
    /** Keeps thousands of readers from occupying a node while their leader is missing. */
    private static final int LAST_RETRY_MS = 500;

    private static final int NO_SESSION_EPOCH = -1;
    private static final int MIN_PARTITION_BYTES = 16 << 10;
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;

    /** @param pages omits the partitions that are temporarily unavailable */
    record Round(List<Page> pages, int throttleMs) {
        /** Returns the time to wait before the next round, given the previous pause. */
        int pauseMs(int lastMs) {
            return Math.max(throttleMs, pages.isEmpty() ? Math.min(LAST_RETRY_MS, FIRST_RETRY_MS + 3 * lastMs) : 0);
        }
    }

    /** Reads one partition, and retries until a deadline on the monotonic clock. */
    CompletableFuture<Page> read(int partition, Position from, int maxBytes, long deadlineMs, int lastPauseMs) {
        NodeRuntime runtime = reader.services().metadata().runtime();
        return fetch(Map.of(partition, from), maxBytes).thenCompose(round -> {
            if (!round.pages().isEmpty()) {
                Page page = round.pages().get(0);
                return page.requested() < page.from() && !page.atEnd()
                        ? read(partition, Position.at(page.from()), maxBytes, deadlineMs, 0)
                                .thenApply(rest -> rest.requestedAt(from.offset()))
                        : CompletableFuture.completedFuture(page);
            }
            int pauseMs = round.pauseMs(lastPauseMs);
            if (runtime.monotonicMs() + pauseMs > deadlineMs) {
                throw round.throttleMs() > 0
                        ? Errors.THROTTLING_QUOTA_EXCEEDED.exception(
                                "you have exceeded your consumer_byte_rate quota; retry later")
                        : Errors.REQUEST_TIMED_OUT.exception(
                                "partition " + partition + " of " + topic.name() + " is unavailable; retry later");
            }
            return CompletableFuture.runAsync(() -> {}, runtime.delayed(pauseMs, TimeUnit.MILLISECONDS, loop))
                    .thenCompose(waited -> read(partition, from, maxBytes, deadlineMs, pauseMs));
        });
    }

    /** Fetches once. An offset outside the log yields an empty page at the nearest offset. Fails only if a retry cannot help. */
    CompletableFuture<Round> fetch(Map<Integer, Position> offsets, int maxBytes) {
        return reader.turns(loop).submit(caller.principal(), () -> {
            ReaderConnection connection = reader.connect(caller, loop);
            return (offsets.values().stream().allMatch(from -> from.offset() == SharedReader.LATEST)
                            ? nearest(connection, offsets, new ArrayList<>())
                            : fetch(connection, offsets, maxBytes))
                    .handle((pages, failure) -> {
                        Throwable cause = failure == null ? null : Errors.maybeUnwrapException(failure);
                        if (cause != null
                                && (!(cause instanceof RetriableException)
                                        || cause instanceof CorruptRecordException
                                        || cause instanceof UnknownTopicIdException)) {
                            throw new CompletionException(cause);
                        }
                        return new Round(cause == null ? pages : List.of(), connection.throttleMs());
                    });
        });
    }

    private CompletableFuture<List<Page>> fetch(
            ReaderConnection connection, Map<Integer, Position> offsets, int maxBytes) {
        FetchRequestData request = new FetchRequestData().setMaxBytes(maxBytes).setSessionEpoch(NO_SESSION_EPOCH);
        int share = Math.max(MIN_PARTITION_BYTES, maxBytes / offsets.size());
        FetchTopic wanted = new FetchTopic().setTopicId(topic.id());
        offsets.forEach((partition, offset) ->
                wanted.partitions().add(ReaderConnection.entry(new PartitionId(topic.id(), partition), offset, share)));
        request.topics().add(wanted);
        return connection
                .fetch(request)
                .thenCompose(response -> connection.decode(response, id -> offsets.get(id.partition()), maxBytes))
                .thenCompose(results -> {
                    List<Page> pages = new ArrayList<>(results.size());
                    Map<Integer, Position> unresolved = new TreeMap<>();
                    for (ReaderConnection.Result result : results) {
                        Page page = result.page();
                        if (result.error() == Errors.OFFSET_OUT_OF_RANGE) {
                            unresolved.put(
                                    result.id().partition(),
                                    offsets.get(result.id().partition()));
                        } else if (result.error() == Errors.CORRUPT_MESSAGE) {
                            throw result.error()
                                    .exception("cannot read partition "
                                            + result.id().partition() + " of " + topic.name() + ": "
                                            + result.corruption()
                                                    .orElse(result.error().message()));
                        } else if (succeeded(result.error()) && (page.next() != page.requested() || page.atEnd())) {
                            if (lacksEpoch(page)) {
                                unresolved.put(page.partition(), page.nextPosition());
                            } else {
                                pages.add(page);
                            }
                        }
                    }
                    if (unresolved.isEmpty()) {
                        return CompletableFuture.completedFuture(pages);
                    }
                    // No budget covers pages during the lookup, so the next round fetches large ones again.
                    if (pages.stream().mapToLong(Page::heapBytes).sum() > 2L * maxBytes) {
                        pages.removeIf(page -> !page.records().isEmpty());
                    }
                    return nearest(connection, unresolved, pages);
                });
    }

    /** Returns whether a reader starts at the end of a log, where no batch gives it an epoch. */
    private static boolean lacksEpoch(Page page) {
        return page.from() > 0
                && page.from() == page.end()
                && !page.nextPosition().hasEpoch();
    }

    private static Page nearest(int partition, Position from, long logStart, long end, int epoch) {
        // A log that has returned to an earlier epoch, such as a disk snapshot, cannot locate the divergence.
        return epoch >= 0 && from.epoch() > epoch
                ? Page.empty(partition, from.offset(), new Position(logStart, epoch), logStart, end)
                : Page.nearest(partition, from.offset(), logStart, end, epoch);
    }

    private CompletableFuture<List<Page>> nearest(
            ReaderConnection connection, Map<Integer, Position> offsets, List<Page> pages) {
        List<TopicPartition> names = offsets.keySet().stream()
                .map(partition -> new TopicPartition(topic.name(), partition))
                .toList();
        PartitionOperations operations = new PartitionOperations(connection);
        return operations
                .offsets(names, IsolationLevel.READ_COMMITTED, (name, query) -> query.setTimestamp(EARLIEST))
                .thenCombine(
                        operations.offsets(
                                names, IsolationLevel.READ_COMMITTED, (name, query) -> query.setTimestamp(LATEST)),
                        (starts, ends) -> {
                            // ListOffsets names the topic, and needs only DESCRIBE.
                            requireTopic();
                            requirePermission();
                            starts.forEach((name, start) -> {
                                var end = ends.get(name);
                                if (succeeded(Errors.forCode(start.errorCode()))
                                        && succeeded(Errors.forCode(end.errorCode()))) {
                                    pages.add(nearest(
                                            name.partition(),
                                            offsets.get(name.partition()),
                                            start.offset(),
                                            end.offset(),
                                            end.leaderEpoch()));
                                }
                            });
                            return pages;
                        });
    }

    /** Returns false after a temporary error, and throws after any other. */
    private boolean succeeded(Errors error) {
        if (error == Errors.NONE) {
            return true;
        }
        requireTopic();
        if (error.exception() instanceof RetriableException) {
            return false;
        }
        throw error.exception("cannot read topic " + topic.name() + ": " + error.message());
    }

    void requireTopic() {
        if (reader.services().metadata().image().topic(topic.id()).isEmpty()) {
            throw new UnknownTopicIdException("topic " + topic.name() + " was deleted");
        }
    }

    void requirePermission() {
        if (!reader.services().authorizer().allowsRead(caller, topic)) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception("not authorized to read topic " + topic.name());
        }
    }
}
