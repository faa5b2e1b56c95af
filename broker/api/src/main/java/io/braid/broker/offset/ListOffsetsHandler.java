package io.braid.broker.offset;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ApiHandler;
import io.braid.broker.view.ViewedLog;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.PartitionView;
import io.braid.log.read.ReadableRecords;
import io.braid.log.remote.NotCachedException;
import io.braid.log.store.StoreException;
import io.braid.protocol.CopiedEndQuery;
import io.braid.protocol.ViewQuery;
import io.braid.protocol.fetch.GivenUpTag;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.stream.StreamStateTag;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles ListOffsets (versions 1 to 11): earliest, latest, by timestamp, and maximum timestamp (KIP-734). Also supports
 * the tiered storage variants (KIP-405, KIP-1005, KIP-1023). Thread-safe.
 */
public record ListOffsetsHandler(PartitionLookup lookup) implements ApiHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ListOffsetsHandler.class);

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;
    private static final long EARLIEST_PENDING_UPLOAD = -6;

    private static final byte READ_COMMITTED = 1;
    private static final long STORE_WAIT_MS = 10_000;
    private static final int NO_EPOCH = -1;
    private static final short FIRST_VERSION_WITH_EPOCH = 4;
    private static final OffsetAndTimestamp UNKNOWN = new OffsetAndTimestamp(-1, -1, NO_EPOCH);

    private record OffsetQuery(
            long timestamp, Optional<ViewQuery> query, boolean copiedEnd, boolean streamState, boolean givenUp) {}

    @Override
    public void handle(RequestContext ctx) {
        ListOffsetsRequestData request = (ListOffsetsRequestData) ctx.body();
        List<PartitionLookup.RequestedPartition<OffsetQuery>> requested =
                requestedPartitions(request, ctx.apiVersion());
        List<PartitionLookup.RequestedPartition<OffsetQuery>> valid =
                requested.stream().filter(a -> a.error == Errors.NONE).toList();
        lookup.snapshot(
                valid, Caller.of(ctx), AclOperation.DESCRIBE, ctx.confined(() -> respond(ctx, requested, request)));
    }

    /** Looks up all partitions, and repeats the lookups that need archived records on a thread that may wait for them. */
    private void respond(
            RequestContext ctx,
            List<PartitionLookup.RequestedPartition<OffsetQuery>> requested,
            ListOffsetsRequestData request) {
        boolean committed = request.isolationLevel() == READ_COMMITTED;
        List<ListOffsetsPartitionResponse> found = PartitionLookup.map(requested, a -> partition(a, committed, ctx));
        Runnable repeat = ctx.confined(() -> {
            for (int i = 0; i < found.size(); i++) {
                if (found.get(i) == null) {
                    found.set(i, partition(requested.get(i), committed, ctx));
                }
            }
            ctx.reply(response(requested, found));
        });
        long waitMs = request.timeoutMs() > 0 ? Math.min(request.timeoutMs(), STORE_WAIT_MS) : STORE_WAIT_MS;
        if (!found.contains(null) || !lookup.shards().remoteScans().tryRun(waitMs, repeat)) {
            ctx.reply(response(requested, found));
        }
    }

    private record Key(String topic, int partition) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparingInt(Key::partition).thenComparing(Key::topic);

        /** Lets hash maps search colliding keys in logarithmic time. */
        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /** Returns one entry per partition, with an error if the partition is repeated or its timestamp unsupported. */
    private static List<PartitionLookup.RequestedPartition<OffsetQuery>> requestedPartitions(
            ListOffsetsRequestData request, short version) {
        Map<Key, PartitionLookup.RequestedPartition<OffsetQuery>> requested = new LinkedHashMap<>();
        for (ListOffsetsRequestData.ListOffsetsTopic topic : request.topics()) {
            for (ListOffsetsRequestData.ListOffsetsPartition p : topic.partitions()) {
                PartitionLookup.RequestedPartition<OffsetQuery> one = new PartitionLookup.RequestedPartition<>(
                        topic.name(),
                        p.partitionIndex(),
                        p.currentLeaderEpoch(),
                        new OffsetQuery(
                                p.timestamp(),
                                ViewQuery.of(p),
                                CopiedEndQuery.isIn(p),
                                StreamStateTag.in(p).isPresent(),
                                GivenUpTag.in(p) >= 0));
                if (requested.put(new Key(topic.name(), p.partitionIndex()), one) != null) {
                    one.error = Errors.INVALID_REQUEST;
                } else if (p.timestamp() < lowestTimestamp(version)) {
                    one.error = Errors.UNSUPPORTED_VERSION;
                }
            }
        }
        return List.copyOf(requested.values());
    }

    /** Special timestamps count down, so a version supports every timestamp from this one upward. */
    private static long lowestTimestamp(short version) {
        if (version >= 11) {
            return EARLIEST_PENDING_UPLOAD;
        }
        return switch (version) {
            case 9, 10 -> LATEST_TIERED;
            case 8 -> EARLIEST_LOCAL;
            case 7 -> MAX_TIMESTAMP;
            default -> EARLIEST;
        };
    }

    /** Returns whether the timestamp selects data that tiered storage has uploaded or will upload. */
    private static boolean isTiered(long timestamp) {
        return timestamp == LATEST_TIERED || timestamp == EARLIEST_PENDING_UPLOAD;
    }

    private static ListOffsetsResponseData response(
            List<PartitionLookup.RequestedPartition<OffsetQuery>> requested,
            List<ListOffsetsPartitionResponse> results) {
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        ListOffsetsResponseData.ListOffsetsTopicResponse topic = null;
        var found = results.iterator();
        for (PartitionLookup.RequestedPartition<OffsetQuery> a : requested) {
            if (topic == null || !topic.name().equals(a.topic)) {
                topic = new ListOffsetsResponseData.ListOffsetsTopicResponse().setName(a.topic);
                response.topics().add(topic);
            }
            topic.partitions()
                    .add(Objects.requireNonNullElseGet(
                            found.next(),
                            () -> new ListOffsetsPartitionResponse()
                                    .setPartitionIndex(a.partition())
                                    .setErrorCode(Errors.OFFSET_NOT_AVAILABLE.code())));
        }
        return response;
    }

    /** Returns null if the lookup must wait for the object store. */
    private static ListOffsetsPartitionResponse partition(
            PartitionLookup.RequestedPartition<OffsetQuery> a, boolean committed, RequestContext ctx) {
        short version = ctx.apiVersion();
        ListOffsetsPartitionResponse response = new ListOffsetsPartitionResponse();
        OffsetAndTimestamp found = UNKNOWN;
        if (a.error == Errors.NONE) {
            try {
                found = find(a, committed);
                if (found.equals(UNKNOWN) && !a.snapshot.settled() && !isTiered(a.request.timestamp())) {
                    // The offset may be among records not yet known to be committed.
                    a.error = Errors.OFFSET_NOT_AVAILABLE;
                } else if (a.request.timestamp() == LATEST && a.request.copiedEnd()) {
                    long end = a.snapshot.view().orElse(null) instanceof PartitionView view ? view.copiedEnd() : 0;
                    found = new OffsetAndTimestamp(Math.min(end, a.snapshot.highWatermark()), -1, found.leaderEpoch());
                    CopiedEndQuery.addTo(response);
                } else if (a.request.timestamp() == EARLIEST
                        && a.request.streamState()
                        && a.snapshot.view().orElse(null) instanceof PartitionView view) {
                    view.streamCarrier(found.offset())
                            .ifPresent(batch -> StreamStateTag.add(response, Utils.toArray(batch)));
                } else if (a.request.timestamp() == LATEST
                        && a.request.query().isPresent()
                        && a.snapshot.view().orElse(null) instanceof ViewedLog log) {
                    long offset = query(log, a.request.query().get(), found.offset(), committed, response);
                    found = new OffsetAndTimestamp(offset, -1, found.leaderEpoch());
                }
                if (a.request.givenUp() && a.snapshot.view().isPresent()) {
                    ReadableRecords view = a.snapshot.view().get();
                    GivenUpTag.add(response, view instanceof ViewedLog log ? log.findGivenUp() : view.lastGivenUp());
                } else if (a.snapshot.view().orElse(null) instanceof ViewedLog log) {
                    log.onLookup(Caller.of(ctx), found.offset());
                }
            } catch (SegmentDeletedException e) {
                a.error = Errors.OFFSET_NOT_AVAILABLE; // a deleted segment or a slow store; the client retries
            } catch (NotCachedException e) {
                return null;
            } catch (StoreException e) {
                a.error = Errors.KAFKA_STORAGE_ERROR; // the cache logs the cause
            } catch (IOException e) {
                LOG.error("event=offset_lookup_failed topic={} partition={}", a.topic, a.partition(), e);
                a.error = Errors.KAFKA_STORAGE_ERROR;
            }
        }
        return response.setPartitionIndex(a.partition())
                .setErrorCode(a.error.code())
                .setOffset(found.offset())
                .setTimestamp(found.timestampMs())
                .setLeaderEpoch(version >= FIRST_VERSION_WITH_EPOCH ? found.leaderEpoch() : NO_EPOCH);
    }

    /**
     * Runs a count or shift query on a view, adds the record count to the response, and returns the offset to report.
     */
    private static long query(
            ViewedLog log, ViewQuery query, long end, boolean committed, ListOffsetsPartitionResponse response)
            throws IOException {
        if (query.kind() == ViewQuery.Kind.COUNT) {
            ViewQuery.addRecords(response, log.count(query.offset(), end));
            return end;
        }
        ViewedLog.Shifted shifted = log.shift(query.offset(), query.records(), end, committed);
        ViewQuery.addRecords(response, shifted.records());
        return shifted.offset();
    }

    private static OffsetAndTimestamp find(PartitionLookup.RequestedPartition<OffsetQuery> a, boolean committed)
            throws IOException {
        long description = a.request.timestamp();
        if (description == LATEST) {
            // A new leader's high watermark may still lag behind what clients have seen (KIP-207).
            return !a.snapshot.settled()
                    ? UNKNOWN
                    : new OffsetAndTimestamp(end(a, committed), -1, a.snapshot.leaderEpoch());
        }
        if (description == EARLIEST || description == EARLIEST_LOCAL) {
            // A new leader's log may hold an uncommitted change of the log start offset, which could still be
            // truncated.
            long start = description == EARLIEST_LOCAL
                            && a.archivedLsn >= 0
                            && a.snapshot.view().orElse(null) instanceof PartitionView view
                    ? view.localStartOffset()
                    : 0;
            return !a.snapshot.settled()
                    ? UNKNOWN
                    : withEpoch(
                            a,
                            a.found.isView() ? ViewedLog.START_OFFSET : Math.max(start, a.snapshot.logStartOffset()));
        }
        if (isTiered(description) && a.archivedLsn >= 0) {
            long pending = a.snapshot.view().orElse(null) instanceof PartitionView view
                    ? view.endOffsetBelow(a.archivedLsn)
                    : 0;
            if (description == EARLIEST_PENDING_UPLOAD) {
                return withEpoch(a, pending);
            }
            return pending > a.snapshot.logStartOffset() ? withEpoch(a, pending - 1) : UNKNOWN;
        }
        if (isTiered(description) || a.snapshot.view().isEmpty()) {
            return UNKNOWN;
        }
        ReadableRecords view = a.snapshot.view().get();
        long end = end(a, committed);
        Optional<OffsetAndTimestamp> found =
                description == MAX_TIMESTAMP ? view.maxTimestamp(end) : view.offsetForTimestamp(description, end);
        return found.orElse(UNKNOWN);
    }

    private static long end(PartitionLookup.RequestedPartition<OffsetQuery> a, boolean committed) throws IOException {
        if (committed) {
            return a.snapshot.stableOffset();
        }
        long highWatermark = a.snapshot.highWatermark();
        return a.snapshot.view().orElse(null) instanceof ViewedLog log
                ? log.highWatermark(highWatermark)
                : highWatermark;
    }

    private static OffsetAndTimestamp withEpoch(PartitionLookup.RequestedPartition<OffsetQuery> a, long offset)
            throws IOException {
        int epoch =
                a.snapshot.view().isEmpty() ? NO_EPOCH : a.snapshot.view().get().leaderEpochAt(offset);
        return new OffsetAndTimestamp(offset, -1, epoch >= 0 ? epoch : a.snapshot.leaderEpoch());
    }
}
