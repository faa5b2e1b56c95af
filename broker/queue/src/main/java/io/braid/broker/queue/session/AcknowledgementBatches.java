package io.braid.broker.queue.session;

import io.braid.broker.access.Caller;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.QueueId;
import io.braid.image.ClusterImage;
import io.braid.protocol.message.ShareExtensions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Validates the acknowledgements of a request and submits them to their shards. Stateless. */
final class AcknowledgementBatches {
    private static final Acknowledgement.Type[] TYPES = Acknowledgement.Type.values();
    private static final byte RENEW = 4;

    private AcknowledgementBatches() {}

    /** Puts the errors of rejected partitions into the response, and returns the shards' results for the other partitions. */
    static List<CompletableFuture<Map<QueueId, Errors>>> submit(
            ShareServices services, ShareRequest request, ShareResponse response) {
        ClusterImage image = services.image().get();
        Caller caller = Caller.of(request.context());
        Map<Integer, Map<QueueId, List<Acknowledgement>>> byShard = new HashMap<>();
        request.acknowledgements().forEach((id, batches) -> {
            ApiError access = PartitionAccess.check(image, services.authorizer(), caller, id);
            if (access.isFailure() || batches.isEmpty()) {
                response.setAcknowledgeError(id, access);
                return;
            }
            try {
                List<Acknowledgement> ranges = parse(batches, request.data().isRenewAck());
                byShard.computeIfAbsent(PartitionAccess.shardOf(image, id), shard -> new LinkedHashMap<>())
                        .put(id, ranges);
            } catch (InvalidRequestException e) {
                response.setAcknowledgeError(id, ApiError.fromThrowable(e));
            }
        });
        List<CompletableFuture<Map<QueueId, Errors>>> results = new ArrayList<>(byShard.size());
        byShard.forEach((shard, ranges) -> results.add(services.queues().acknowledge(shard, request.member(), ranges)));
        return results;
    }

    /** Returns one range for each run of equal types. */
    private static List<Acknowledgement> parse(List<AcknowledgementBatch> batches, boolean mayRenew) {
        List<Acknowledgement> ranges = new ArrayList<>(batches.size());
        long previous = -1;
        for (AcknowledgementBatch batch : batches) {
            long first = batch.firstOffset();
            long last = batch.lastOffset();
            List<Byte> types = batch.acknowledgeTypes();
            if (first <= previous || last < first || last == Long.MAX_VALUE) {
                throw new InvalidRequestException("Offsets " + first + " to " + last
                        + " are invalid: acknowledgement batches must ascend and not overlap.");
            }
            if (types.size() != 1 && types.size() - 1 != last - first) {
                throw new InvalidRequestException("Offsets " + first + " to " + last + " have " + types.size()
                        + " acknowledge types. Send one type, or one per offset.");
            }
            int start = 0;
            for (int i = 1; i < types.size(); i++) {
                if (!types.get(i).equals(types.get(start))) {
                    ranges.add(new Acknowledgement(first + start, first + i - 1, type(types.get(start), mayRenew)));
                    start = i;
                }
            }
            ranges.add(new Acknowledgement(first + start, last, type(types.get(start), mayRenew)));
            previous = last;
        }
        return ranges;
    }

    private static Acknowledgement.Type type(byte id, boolean mayRenew) {
        if (id == ShareExtensions.RETURN) {
            return Acknowledgement.Type.RETURN;
        }
        if (id < 0 || id > RENEW) {
            throw new InvalidRequestException("Acknowledge type " + id + " is unknown.");
        }
        if (id == RENEW && !mayRenew) {
            throw new InvalidRequestException("A request that renews locks must set IsRenewAck.");
        }
        return TYPES[id];
    }
}
