package io.braid.broker.queue.session;

import io.braid.broker.fetch.FetchBudget;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueDelivery.Delivery;
import io.braid.broker.share.QueueId;
import io.braid.protocol.records.FetchedRecords;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.ShareFetchResponseData;

/** The records that one fetch has acquired but not sent. They count against the quota and the memory budget. Owned by the session. */
final class LockedRecords {
    private final ShareServices services;
    private final String member;
    private final ReadQuota quota;
    private final FetchBudget budget;
    private final Map<SessionPartition, Delivery> deliveries = new LinkedHashMap<>();
    private int count;
    private int bytes;

    LockedRecords(ShareServices services, String member, ReadQuota quota, FetchBudget budget) {
        this.services = services;
        this.member = member;
        this.quota = quota;
        this.budget = budget;
    }

    int count() {
        return count;
    }

    int bytes() {
        return bytes;
    }

    Set<SessionPartition> partitions() {
        return deliveries.keySet();
    }

    void add(SessionPartition partition, Delivery delivery) {
        deliveries.put(partition, delivery);
        for (AcquiredRange range : delivery.acquired()) {
            count += range.count();
        }
        bytes += delivery.records().sizeInBytes();
        quota.charge(delivery.records().sizeInBytes());
        budget.add(delivery.records().bytesInMemory());
    }

    /** Transfers the records to a response. */
    void addTo(ShareResponse response) {
        deliveries.forEach((partition, delivery) -> {
            QueueId id = partition.queue();
            FetchedRecords records = delivery.records();
            long held = records.bytesInMemory();
            var data = response.partition(id)
                    .setRecords(held == 0 ? records : records.andThen(() -> budget.release(held)));
            for (AcquiredRange range : delivery.acquired()) {
                data.acquiredRecords()
                        .add(new ShareFetchResponseData.AcquiredRecords()
                                .setFirstOffset(range.firstOffset())
                                .setLastOffset(range.lastOffset())
                                .setDeliveryCount((short) Math.min(range.deliveryCount(), Short.MAX_VALUE)));
            }
            services.traffic().fetched(id.topicId(), id.partition(), partition.shardId, records.sizeInBytes());
        });
    }

    void returnAll() {
        deliveries.forEach((partition, delivery) -> {
            budget.release(delivery.records().bytesInMemory());
            returnToQueue(partition, delivery);
        });
        quota.charge(-bytes);
        deliveries.clear();
        count = 0;
        bytes = 0;
    }

    /** Unlocks records without counting their delivery. If that fails, their locks expire. */
    void returnToQueue(SessionPartition partition, Delivery delivery) {
        delivery.records().release();
        List<Acknowledgement> ranges = delivery.acquired().stream()
                .map(range -> new Acknowledgement(range.firstOffset(), range.lastOffset(), Acknowledgement.Type.RETURN))
                .toList();
        var unused = services.queues().acknowledge(partition.shardId, member, Map.of(partition.queue(), ranges));
    }
}
