package io.braid.broker.queue.session;

import io.braid.broker.handler.LongPoll;
import io.braid.broker.share.QueueId;
import io.braid.protocol.message.ShareExtensions;
import io.braid.protocol.network.RequestContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * A ShareFetch or a ShareAcknowledge. The latter is represented as a fetch for no records that leaves the session's
 * partitions unchanged. Read-only once it is admitted.
 *
 * @param added the partitions to add to the session
 * @param acknowledgements not validated yet
 */
public record ShareRequest(
        RequestContext context,
        ShareFetchRequestData data,
        List<QueueId> added,
        Map<QueueId, List<AcknowledgementBatch>> acknowledgements) {
    public static final int INITIAL_EPOCH = 0;
    public static final int FINAL_EPOCH = -1;

    private static final byte BATCH_OPTIMIZED = 0;
    private static final byte RECORD_LIMIT = 1;
    private static final int MAX_MEMBER_ID_LENGTH = 36;

    public static ShareRequest of(RequestContext context) {
        return context.body() instanceof ShareFetchRequestData fetch
                ? ofFetch(context, fetch)
                : ofAcknowledge(context, (ShareAcknowledgeRequestData) context.body());
    }

    private static ShareRequest ofFetch(RequestContext context, ShareFetchRequestData data) {
        List<QueueId> added = new ArrayList<>();
        Map<QueueId, List<AcknowledgementBatch>> acknowledgements = new LinkedHashMap<>();
        for (var topic : data.topics()) {
            for (var partition : topic.partitions()) {
                QueueId id = new QueueId(data.groupId(), topic.topicId(), partition.partitionIndex());
                added.add(id);
                if (!partition.acknowledgementBatches().isEmpty()) {
                    acknowledgements
                            .computeIfAbsent(id, any -> new ArrayList<>())
                            .addAll(partition.acknowledgementBatches());
                }
            }
        }
        return new ShareRequest(context, data, added, acknowledgements);
    }

    private static ShareRequest ofAcknowledge(RequestContext context, ShareAcknowledgeRequestData data) {
        Map<QueueId, List<AcknowledgementBatch>> acknowledgements = new LinkedHashMap<>();
        for (var topic : data.topics()) {
            for (var partition : topic.partitions()) {
                QueueId id = new QueueId(data.groupId(), topic.topicId(), partition.partitionIndex());
                List<AcknowledgementBatch> batches = acknowledgements.computeIfAbsent(id, any -> new ArrayList<>());
                for (var batch : partition.acknowledgementBatches()) {
                    batches.add(new AcknowledgementBatch()
                            .setFirstOffset(batch.firstOffset())
                            .setLastOffset(batch.lastOffset())
                            .setAcknowledgeTypes(batch.acknowledgeTypes()));
                }
            }
        }
        ShareFetchRequestData fetch = new ShareFetchRequestData()
                .setGroupId(data.groupId())
                .setMemberId(data.memberId())
                .setShareSessionEpoch(data.shareSessionEpoch())
                .setIsRenewAck(data.isRenewAck())
                .setMaxBytes(0);
        return new ShareRequest(context, fetch, List.of(), acknowledgements);
    }

    public static int nextEpoch(int epoch) {
        return epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }

    public String group() {
        return data.groupId();
    }

    public String member() {
        return data.memberId();
    }

    public int epoch() {
        return data.shareSessionEpoch();
    }

    public boolean isFetch() {
        return context.apiKey() == ApiKeys.SHARE_FETCH.id;
    }

    public boolean opens() {
        return epoch() == INITIAL_EPOCH;
    }

    public boolean closes() {
        return epoch() == FINAL_EPOCH;
    }

    public boolean isSessionless() {
        return epoch() == ShareExtensions.SESSIONLESS_EPOCH;
    }

    public boolean wantsRecords() {
        return data.maxRecords() > 0 && !closes();
    }

    /** Starts the request's maximum wait. */
    public LongPoll newPoll(Runnable onWake) {
        return new LongPoll(context.runtime(), context.connection().eventLoop(), data.maxWaitMs(), onWake);
    }

    /** Returns whether the response must not exceed {@code MaxRecords} (KIP-1206). */
    public boolean limitsRecords() {
        return data.shareAcquireMode() == RECORD_LIMIT;
    }

    public List<QueueId> forgotten() {
        List<QueueId> ids = new ArrayList<>();
        for (var topic : data.forgottenTopicsData()) {
            topic.partitions().forEach(partition -> ids.add(new QueueId(group(), topic.topicId(), partition)));
        }
        return ids;
    }

    /** Checks the request's epoch against the epoch that its session expects. */
    public ApiError checkEpoch(int expected) {
        return epoch() == expected || opens() || closes() || isSessionless()
                ? ApiError.NONE
                : new ApiError(
                        Errors.INVALID_SHARE_SESSION_EPOCH,
                        "The share session expects epoch " + expected + ", not " + epoch() + ". Open a new session.");
    }

    void limitTo(int maxWaitMs, int maxBytes) {
        data.setMaxWaitMs(Math.min(data.maxWaitMs(), maxWaitMs)).setMaxBytes(Math.min(data.maxBytes(), maxBytes));
    }

    /** Checks the fields that depend on neither the session nor the partitions. */
    ApiError validate() {
        if (member() == null || member().isEmpty() || member().length() > MAX_MEMBER_ID_LENGTH) {
            return invalid("MemberId must have 1 to " + MAX_MEMBER_ID_LENGTH + " characters.");
        }
        if (data.isRenewAck() && (data.maxBytes() | data.minBytes() | data.maxRecords() | data.maxWaitMs()) != 0) {
            return invalid("A fetch that renews locks must set MaxBytes, MinBytes, MaxRecords and MaxWaitMs to 0.");
        }
        if (data.shareAcquireMode() != BATCH_OPTIMIZED && !limitsRecords()) {
            return invalid("ShareAcquireMode must be 0 or 1, not " + data.shareAcquireMode() + ".");
        }
        if (opens() && !isFetch()) {
            return new ApiError(Errors.INVALID_SHARE_SESSION_EPOCH, "Only ShareFetch can open a share session.");
        }
        return opens() && !acknowledgements.isEmpty()
                ? invalid("A fetch that opens a share session cannot acknowledge records.")
                : ApiError.NONE;
    }

    private static ApiError invalid(String message) {
        return new ApiError(Errors.INVALID_REQUEST, message);
    }
}
