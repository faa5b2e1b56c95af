package io.braid.client.producer;

import io.braid.client.IdentifiedOffsets;
import io.braid.client.MemberOffsets;
import io.braid.protocol.MetadataVersionTag;
import io.braid.protocol.TopicIdTag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Builds the requests for one transactional id and interprets their responses. Immutable. */
record TransactionMessages(String transactionalId, int timeoutMs) {
    static final int FIRST_OFFSETS_WITH_IDS = 6;

    private static final int FIRST_OFFSETS_WITH_TAGS = 3;

    private static final int NO_EPOCH = -1;

    /**
     * @param as the producer's current identity, or {@link ProducerIdentity#NONE} to fence the previous owner of
     *     the transactional id
     */
    ApiMessage init(ProducerIdentity as) {
        return new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(timeoutMs)
                .setProducerId(as.id())
                .setProducerEpoch(as.epoch());
    }

    ApiMessage end(ProducerIdentity as, boolean commit) {
        return new EndTxnRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(as.id())
                .setProducerEpoch(as.epoch())
                .setCommitted(commit);
    }

    ApiMessage announce(ProducerIdentity as, List<PartitionState> partitions) {
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(transactionalId)
                .setV3AndBelowProducerId(as.id())
                .setV3AndBelowProducerEpoch(as.epoch());
        for (PartitionState partition : partitions) {
            AddPartitionsToTxnTopic topic = request.v3AndBelowTopics().find(partition.topic.name);
            if (topic == null) {
                topic = new AddPartitionsToTxnTopic().setName(partition.topic.name);
                request.v3AndBelowTopics().add(topic);
            }
            topic.partitions().add(partition.partition);
        }
        return request;
    }

    /**
     * Returns the first error other than OPERATION_NOT_ATTEMPTED, which only means that another partition was rejected.
     */
    static Errors announced(ApiMessage reply) {
        AddPartitionsToTxnResponseData response = (AddPartitionsToTxnResponseData) reply;
        return response.resultsByTopicV3AndBelow().stream()
                .flatMap(topic -> topic.resultsByPartition().stream())
                .map(partition -> Errors.forCode(partition.partitionErrorCode()))
                .filter(error -> error != Errors.NONE && error != Errors.OPERATION_NOT_ATTEMPTED)
                .findFirst()
                .orElse(Errors.NONE);
    }

    ApiMessage addGroup(ProducerIdentity as, String group) {
        return new AddOffsetsToTxnRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(as.id())
                .setProducerEpoch(as.epoch())
                .setGroupId(group);
    }

    ApiMessage offsets(ProducerIdentity as, MemberOffsets read, List<TopicPartition> partitions, short version) {
        Map<String, Uuid> ids = IdentifiedOffsets.of(read).topicIds();
        Map<String, TxnOffsetCommitRequestTopic> topics = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            OffsetAndMetadata offset = read.offsets().get(partition);
            topics.computeIfAbsent(partition.topic(), name -> topic(name, ids.get(name), version))
                    .partitions()
                    .add(new TxnOffsetCommitRequestPartition()
                            .setPartitionIndex(partition.partition())
                            .setCommittedOffset(offset.offset())
                            .setCommittedLeaderEpoch(offset.leaderEpoch().orElse(NO_EPOCH))
                            .setCommittedMetadata(offset.metadata()));
        }
        return new TxnOffsetCommitRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(as.id())
                .setProducerEpoch(as.epoch())
                .setGroupId(read.groupId())
                .setMemberId(read.memberId())
                .setGenerationIdOrMemberEpoch(read.epoch())
                .setGroupInstanceId(read.epoch() < 0 ? null : read.instanceId().orElse(null))
                .setTopics(new ArrayList<>(topics.values()));
    }

    /** @param id null if it is unknown */
    private static TxnOffsetCommitRequestTopic topic(String name, Uuid id, short version) {
        TxnOffsetCommitRequestTopic topic = new TxnOffsetCommitRequestTopic();
        if (version >= FIRST_OFFSETS_WITH_IDS) {
            return topic.setTopicId(id);
        }
        if (id != null && version >= FIRST_OFFSETS_WITH_TAGS) {
            TopicIdTag.add(topic, id);
        }
        return topic.setName(name);
    }

    /**
     * Returns the first error for offsets whose topics are known to have existed. It ignores a topic that the coordinator
     * shows to be deleted. Without that evidence, the transaction must abort, because retries would wait for a deleted
     * topic or reach its successor.
     */
    static Errors offsetCommitError(ApiMessage reply, long createdByVersion) {
        OptionalLong version = MetadataVersionTag.of(reply);
        boolean deleted = version.isPresent() && version.getAsLong() >= createdByVersion;
        Errors first = offsetErrors(reply)
                .filter(error -> !deleted || error != Errors.UNKNOWN_TOPIC_ID)
                .findFirst()
                .orElse(Errors.NONE);
        return version.isEmpty() && (first == Errors.UNKNOWN_TOPIC_ID || first == Errors.UNKNOWN_TOPIC_OR_PARTITION)
                ? Errors.TRANSACTION_ABORTABLE
                : first;
    }

    static Errors offsetCommitError(ApiMessage reply) {
        return offsetErrors(reply).findFirst().orElse(Errors.NONE);
    }

    private static Stream<Errors> offsetErrors(ApiMessage reply) {
        return ((TxnOffsetCommitResponseData) reply)
                .topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(partition -> Errors.forCode(partition.errorCode()))
                        .filter(error -> error != Errors.NONE);
    }
}
