package io.braid.broker.queue.session;

import io.braid.broker.handler.PartitionLeaderHints;
import io.braid.broker.handler.TrafficListener;
import io.braid.broker.share.QueueId;
import io.braid.image.ClusterImage;
import io.braid.protocol.records.FetchedRecords;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Builds and sends the response to a {@link ShareRequest}. Owned by the request's session. */
public final class ShareResponse {
    /** Clients reopen a session without a backoff, so a broker at its limit delays the error by up to this time. */
    private static final int MAX_LIMIT_DELAY_MS = 500;

    private final ShareRequest request;
    private final ShareFetchResponseData data = new ShareFetchResponseData();
    private final Map<QueueId, PartitionData> partitions = new HashMap<>();

    public ShareResponse(ShareRequest request) {
        this.request = request;
    }

    /** Fails an entire request. */
    public static void reject(ShareRequest request, ApiError error) {
        ShareResponse response = new ShareResponse(request);
        response.data.setErrorCode(error.error().code()).setErrorMessage(error.messageWithFallback());
        int delayMs = Math.min(request.data().maxWaitMs(), MAX_LIMIT_DELAY_MS);
        if (error.is(Errors.SHARE_SESSION_LIMIT_REACHED) && delayMs > 0) {
            var unused = request.context()
                    .connection()
                    .eventLoop()
                    .schedule(() -> response.send(0), delayMs, TimeUnit.MILLISECONDS);
        } else {
            response.send(0);
        }
    }

    /** Returns the entry of a partition, and adds it if necessary. */
    public PartitionData partition(QueueId id) {
        return partitions.computeIfAbsent(id, this::add);
    }

    private PartitionData add(QueueId id) {
        var topic = data.responses().find(id.topicId());
        if (topic == null) {
            topic = new ShareFetchResponseData.ShareFetchableTopicResponse().setTopicId(id.topicId());
            data.responses().add(topic);
        }
        PartitionData partition =
                new PartitionData().setPartitionIndex(id.partition()).setRecords(FetchedRecords.EMPTY);
        partition.currentLeader().setLeaderId(-1).setLeaderEpoch(-1);
        topic.partitions().add(partition);
        return partition;
    }

    public void setFetchError(QueueId id, ApiError error) {
        partition(id).setErrorCode(error.error().code()).setErrorMessage(error.message());
    }

    public void setAcknowledgeError(QueueId id, ApiError error) {
        partition(id).setAcknowledgeErrorCode(error.error().code()).setAcknowledgeErrorMessage(error.message());
    }

    public void throttleAtLeast(int ms) {
        data.setThrottleTimeMs(Math.max(ms, data.throttleTimeMs()));
    }

    /** Counts the partitions' errors, and names the current leader wherever the client's metadata is stale. */
    void reportErrors(ClusterImage image, TrafficListener traffic) {
        partitions.forEach((id, partition) -> {
            Errors error = Errors.forCode(
                    partition.errorCode() != 0 ? partition.errorCode() : partition.acknowledgeErrorCode());
            if (error != Errors.NONE) {
                traffic.rejected(ApiKeys.forId(request.context().apiKey()), error);
            }
            if (PartitionLeaderHints.isStale(error)) {
                PartitionLeaderHints.of(image, id.topicId(), id.partition(), request.context())
                        .ifPresent(hint -> addHint(partition, hint));
            }
        });
    }

    private void addHint(PartitionData partition, PartitionLeaderHints.Hint hint) {
        partition.currentLeader().setLeaderId(hint.leaderId()).setLeaderEpoch(hint.leaderEpoch());
        if (data.nodeEndpoints().find(hint.leaderId()) == null) {
            data.nodeEndpoints()
                    .add(new ShareFetchResponseData.NodeEndpoint()
                            .setNodeId(hint.leaderId())
                            .setHost(hint.host())
                            .setPort(hint.port())
                            .setRack(hint.rack()));
        }
    }

    /** Completes the request, and transfers ownership of the records. */
    public void send(int lockDurationMs) {
        data.setAcquisitionLockTimeoutMs(lockDurationMs);
        request.context().reply(request.isFetch() ? data : asAcknowledgeResponse());
    }

    private ShareAcknowledgeResponseData asAcknowledgeResponse() {
        ShareAcknowledgeResponseData response = new ShareAcknowledgeResponseData()
                .setThrottleTimeMs(data.throttleTimeMs())
                .setErrorCode(data.errorCode())
                .setErrorMessage(data.errorMessage())
                .setAcquisitionLockTimeoutMs(data.acquisitionLockTimeoutMs());
        for (var topic : data.responses()) {
            var results = new ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse().setTopicId(topic.topicId());
            topic.partitions().forEach(partition -> results.partitions().add(asAcknowledgeResult(partition)));
            response.responses().add(results);
        }
        for (var node : data.nodeEndpoints()) {
            response.nodeEndpoints()
                    .add(new ShareAcknowledgeResponseData.NodeEndpoint()
                            .setNodeId(node.nodeId())
                            .setHost(node.host())
                            .setPort(node.port())
                            .setRack(node.rack()));
        }
        return response;
    }

    private static ShareAcknowledgeResponseData.PartitionData asAcknowledgeResult(PartitionData partition) {
        var result = new ShareAcknowledgeResponseData.PartitionData()
                .setPartitionIndex(partition.partitionIndex())
                .setErrorCode(partition.acknowledgeErrorCode())
                .setErrorMessage(partition.acknowledgeErrorMessage());
        result.currentLeader()
                .setLeaderId(partition.currentLeader().leaderId())
                .setLeaderEpoch(partition.currentLeader().leaderEpoch());
        return result;
    }
}
