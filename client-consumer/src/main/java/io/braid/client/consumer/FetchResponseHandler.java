package io.braid.client.consumer;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Handles fetch responses: buffers their records, and reacts to top-level and partition errors. Guarded by the
 * {@link Fetcher}'s lock.
 */
record FetchResponseHandler(
        FetchSettings settings,
        AssignedTopics assigned,
        ReceivedChunks received,
        FetchSessions sessions,
        Positions positions,
        Delays delays,
        ReadFailures failures) {

    /** See {@link Fetcher#onResponse}. */
    boolean onResponse(FetchSession.Call call, FetchResponseData response, Frame frame, long nowNs) {
        Errors error = Errors.forCode(response.errorCode());
        if (error != Errors.NONE) {
            frame.retain();
            frame.release();
            return onTopLevelError(call.session(), error, nowNs);
        }
        received.receive(frame);
        try {
            return onPartitions(call, response, frame, nowNs);
        } finally {
            received.release(frame);
        }
    }

    private boolean onPartitions(FetchSession.Call call, FetchResponseData response, Frame frame, long nowNs) {
        boolean stale = false;
        int responded = 0;
        for (FetchableTopicResponse topicData : response.responses()) {
            AssignedTopic topic = topicData.topic().isEmpty()
                    ? assigned.identified(topicData.topicId())
                    : assigned.named(topicData.topic());
            for (PartitionData data : topicData.partitions()) {
                responded++;
                AssignedPartition partition = topic == null ? null : topic.partitions.get(data.partitionIndex());
                if (partition != null
                        && partition.session == call.session()
                        && partition.joinedSerial <= call.serial()) {
                    sessions.touched++;
                    stale |= onData(partition, data, frame, nowNs);
                }
            }
        }
        call.session().onResponse(call, response.sessionId(), responded);
        if (response.throttleTimeMs() > 0) {
            call.session().backOff(nowNs + response.throttleTimeMs() * 1_000_000L);
        } else if (frame.bytes() < call.request().maxBytes() / 2) {
            call.session().drainedSerial = call.serial();
        }
        return stale;
    }

    private boolean onTopLevelError(FetchSession session, Errors error, long nowNs) {
        session.onTopLevelError(error);
        if (error == Errors.FETCH_SESSION_ID_NOT_FOUND || error == Errors.INVALID_FETCH_SESSION_EPOCH) {
            return false;
        }
        sessions.backOff(session, nowNs);
        return true;
    }

    // ---- partition responses; the boolean methods return whether the routing table is stale

    private boolean onData(AssignedPartition partition, PartitionData data, Frame frame, long nowNs) {
        Errors error = Errors.forCode(data.errorCode());
        if (error != Errors.NONE) {
            return onError(partition, error, nowNs);
        }
        partition.failures = 0;
        if (data.highWatermark() >= 0) {
            partition.highWatermark = data.highWatermark();
            partition.lastStableOffset = data.lastStableOffset() >= 0 ? data.lastStableOffset() : data.highWatermark();
        }
        if (data.preferredReadReplica() >= 0) {
            partition.preferred = data.preferredReadReplica();
            partition.preferredUntilNs = nowNs + settings.preferredForNs();
            sessions.place(partition, nowNs);
            return false;
        }
        if (data.records() instanceof MemoryRecords records && records.sizeInBytes() > 0) {
            onRecords(partition, data, records, frame, nowNs);
        }
        return false;
    }

    private void onRecords(
            AssignedPartition partition, PartitionData data, MemoryRecords records, Frame frame, long nowNs) {
        List<AbortedTransaction> aborted =
                settings.readCommitted() && data.abortedTransactions() != null ? data.abortedTransactions() : List.of();
        if (!received.add(partition, records.buffer(), aborted, frame)) {
            positions.fail(
                    partition,
                    new UnreadableRecordException(
                            partition.name,
                            partition.fetchOffset,
                            partition.fetchOffset + 1,
                            "the response contains no complete batch in format v2",
                            null),
                    nowNs);
            return;
        }
        if (partition.session != null) {
            partition.session.touch(partition);
        }
        sessions.place(partition, nowNs);
    }

    private boolean onError(AssignedPartition partition, Errors error, long nowNs) {
        if (error == Errors.OFFSET_OUT_OF_RANGE) {
            onOutOfRange(partition, nowNs);
            return false;
        }
        if (error.exception() instanceof RetriableException
                || error == Errors.UNKNOWN_SERVER_ERROR
                || error == Errors.INCONSISTENT_TOPIC_ID) {
            partition.preferred = AssignedPartition.NO_BROKER;
            delays.delay(partition, nowNs);
            return true;
        }
        failures.put(partition, error.exception("partition " + partition.name + ": " + describe(error)));
        delays.delay(partition, nowNs);
        return false;
    }

    /** Explains the errors with which a view reports missed records. */
    private static String describe(Errors error) {
        return switch (error) {
            case POSITION_OUT_OF_RANGE ->
                "records of the view were deleted before this consumer read them; poll again to continue with the remaining ones";
            case INVALID_PARTITIONS -> "the view has gained partitions; assign them, and read them from offset 0";
            default -> error.message();
        };
    }

    private void onOutOfRange(AssignedPartition partition, long nowNs) {
        // The follower may be lagging, so check with the leader.
        if (partition.preferred != AssignedPartition.NO_BROKER) {
            partition.preferred = AssignedPartition.NO_BROKER;
            sessions.place(partition, nowNs);
            return;
        }
        if (settings.reset().kind() == OffsetReset.Kind.NONE) {
            positions.fail(
                    partition, new OffsetOutOfRangeException(Map.of(partition.name, partition.fetchOffset)), nowNs);
            return;
        }
        if (partition.chunks.isEmpty() && partition.taken == null) {
            positions.beginByReset(partition, nowNs);
        } else { // read the buffered records first, then fetch again
            delays.delay(partition, nowNs);
        }
    }
}
