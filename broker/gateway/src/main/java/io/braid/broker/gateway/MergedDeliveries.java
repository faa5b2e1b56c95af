package io.braid.broker.gateway;

import io.braid.broker.queue.session.ShareRequest;
import io.braid.broker.queue.session.ShareResponse;
import io.braid.broker.share.QueueId;
import io.braid.protocol.message.ShareExtensions;
import io.braid.protocol.records.FetchedRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.requests.ApiError;

/**
 * The records that several leaders have acquired for one share fetch. Records beyond the client's limits go back to their
 * leaders, without counting as delivered. Owned by the connection's event loop.
 */
final class MergedDeliveries {
    private record Delivery(int broker, PartitionData data) {}

    private final ShareRequest request;
    private final ForwardedAcknowledgements acknowledgements;
    private final Map<QueueId, Delivery> kept = new LinkedHashMap<>();
    private final Map<Integer, Map<QueueId, List<AcknowledgementBatch>>> surplus = new HashMap<>();
    private long records;
    private long bytes;
    private boolean overflowed;

    MergedDeliveries(ShareRequest request, ForwardedAcknowledgements acknowledgements) {
        this.request = request;
        this.acknowledgements = acknowledgements;
    }

    boolean isEmpty() {
        return kept.isEmpty();
    }

    boolean isFull() {
        return !isEmpty() && (overflowed || recordsLeft() == 0 || bytesLeft() == 0);
    }

    int recordsLeft() {
        return (int) Math.max(0, request.data().maxRecords() - records);
    }

    int bytesLeft() {
        return (int) Math.max(0, request.data().maxBytes() - bytes);
    }

    /** Takes ownership of a partition's records. Call {@link #returnSurplus} after the last partition of a response. */
    void add(int broker, QueueId id, PartitionData data) {
        boolean fits = isEmpty() || (recordsLeft() > 0 && data.records().sizeInBytes() <= bytesLeft());
        if (!fits || kept.containsKey(id) || request.context().connection().closed()) {
            overflowed = true;
            discard(id, new Delivery(broker, data));
            return;
        }
        List<AcquiredRecords> ranges = new ArrayList<>();
        for (AcquiredRecords range : data.acquiredRecords()) {
            long count = range.lastOffset() - range.firstOffset() + 1;
            long taken = request.limitsRecords() ? Math.min(count, recordsLeft()) : count;
            if (taken < count) {
                addSurplus(broker, id, range.firstOffset() + taken, range.lastOffset());
            }
            if (taken > 0) {
                ranges.add(range.setLastOffset(range.firstOffset() + taken - 1));
            }
            records += taken;
        }
        bytes += data.records().sizeInBytes();
        kept.put(id, new Delivery(broker, data.setAcquiredRecords(ranges)));
    }

    /** If a leader does not receive its surplus, the locks expire. */
    void returnSurplus() {
        for (Integer broker : List.copyOf(surplus.keySet())) {
            acknowledgements.send(broker, surplus.remove(broker), result -> {});
        }
    }

    void returnAll() {
        kept.forEach(this::discard);
        kept.clear();
        returnSurplus();
    }

    /** Transfers the records to a response. They replace any error from an earlier attempt. */
    void moveTo(ShareResponse response) {
        kept.forEach((id, delivery) -> {
            response.setFetchError(id, ApiError.NONE);
            response.partition(id)
                    .setRecords(delivery.data().records())
                    .setAcquiredRecords(delivery.data().acquiredRecords());
        });
        kept.clear();
    }

    private void discard(QueueId id, Delivery delivery) {
        ((FetchedRecords) delivery.data().records()).release();
        delivery.data()
                .acquiredRecords()
                .forEach(range -> addSurplus(delivery.broker(), id, range.firstOffset(), range.lastOffset()));
    }

    private void addSurplus(int broker, QueueId id, long first, long last) {
        surplus.computeIfAbsent(broker, any -> new LinkedHashMap<>())
                .computeIfAbsent(id, any -> new ArrayList<>())
                .add(new AcknowledgementBatch()
                        .setFirstOffset(first)
                        .setLastOffset(last)
                        .setAcknowledgeTypes(List.of(ShareExtensions.RETURN)));
    }
}
