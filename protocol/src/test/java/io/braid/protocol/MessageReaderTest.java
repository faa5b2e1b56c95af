package io.braid.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageReaderTest {
    @ParameterizedTest
    @ValueSource(shorts = {1, 2})
    void readsEveryFieldOfShareFetch(short version) {
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(Uuid.ONE_UUID);
        topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(7));
        var request = new ShareFetchRequestData()
                .setGroupId("g")
                .setMemberId(null)
                .setShareSessionEpoch(1)
                .setMaxWaitMs(2)
                .setMinBytes(3)
                .setMaxBytes(4)
                .setMaxRecords(5)
                .setBatchSize(6)
                .setShareAcquireMode((byte) (version - 1))
                .setForgottenTopicsData(List.of(new ShareFetchRequestData.ForgottenTopic().setPartitions(List.of(8))));
        request.topics().add(topic);

        assertRoundTrip(request, version);
    }

    @ParameterizedTest
    @ValueSource(shorts = {1, 2})
    void readsEveryFieldOfShareAcknowledge(short version) {
        var topic = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(Uuid.ONE_UUID);
        topic.partitions().add(new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(7));
        var request = new ShareAcknowledgeRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setShareSessionEpoch(1)
                .setIsRenewAck(version == 2);
        request.topics().add(topic);

        assertRoundTrip(request, version);
    }

    private static void assertRoundTrip(ApiMessage request, short version) {
        ByteBufferAccessor in = MessageUtil.toByteBufferAccessor(request, version);
        ApiMessage read = ApiKeys.forId(request.apiKey()).messageType.newRequest();

        MessageReader.read(read, in, version);

        assertEquals(request, read);
        assertEquals(0, in.remaining());
    }
}
