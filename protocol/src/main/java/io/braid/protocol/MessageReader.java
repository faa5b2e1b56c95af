package io.braid.protocol;

import java.util.ArrayList;
import java.util.Collection;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartitionCollection;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopicCollection;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartitionCollection;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopicCollection;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Readable;

/**
 * Reads a message's body. Stateless.
 *
 * <p>ShareFetch and ShareAcknowledge keep partitions in hash tables, which Kafka's generated readers let grow. With consecutive
 * keys, growing takes quadratic time, so a large subscription would stall an event loop. This class allocates those tables at their final size.
 */
public final class MessageReader {
    /** The only other version of the share requests is 1. */
    private static final short SHARE_VERSION_WITH_RENEWALS = 2;

    /** The same limit as in the generated readers. */
    private static final int MAX_ELEMENTS = 1_000_000;

    private MessageReader() {}

    /** Fills an empty message, or throws a runtime exception if the input is malformed. */
    public static void read(ApiMessage message, Readable in, short version) {
        if (message instanceof ShareFetchRequestData fetch) {
            readFetch(fetch, in, version);
        } else if (message instanceof ShareAcknowledgeRequestData acknowledge) {
            readAcknowledge(acknowledge, in, version);
        } else {
            message.read(in, version);
        }
    }

    /** Returns the constructor argument with which a generated collection holds this many elements without growing. */
    public static int capacityFor(int elements) {
        return elements + 1;
    }

    private static void readFetch(ShareFetchRequestData request, Readable in, short version) {
        request.setGroupId(nullableString(in))
                .setMemberId(nullableString(in))
                .setShareSessionEpoch(in.readInt())
                .setMaxWaitMs(in.readInt())
                .setMinBytes(in.readInt())
                .setMaxBytes(in.readInt())
                .setMaxRecords(in.readInt())
                .setBatchSize(in.readInt());
        if (version >= SHARE_VERSION_WITH_RENEWALS) {
            request.setShareAcquireMode(in.readByte()).setIsRenewAck(in.readByte() != 0);
        }
        request.setTopics(array(in, FetchTopicCollection::new, () -> {
            FetchTopic topic = new FetchTopic().setTopicId(in.readUuid());
            topic.setPartitions(array(in, FetchPartitionCollection::new, () -> new FetchPartition(in, version)));
            skipTaggedFields(in);
            return topic;
        }));
        request.setForgottenTopicsData(array(in, ArrayList::new, () -> new ForgottenTopic(in, version)));
        skipTaggedFields(in);
    }

    private static void readAcknowledge(ShareAcknowledgeRequestData request, Readable in, short version) {
        request.setGroupId(nullableString(in)).setMemberId(nullableString(in)).setShareSessionEpoch(in.readInt());
        if (version >= SHARE_VERSION_WITH_RENEWALS) {
            request.setIsRenewAck(in.readByte() != 0);
        }
        request.setTopics(array(in, AcknowledgeTopicCollection::new, () -> {
            AcknowledgeTopic topic = new AcknowledgeTopic().setTopicId(in.readUuid());
            topic.setPartitions(
                    array(in, AcknowledgePartitionCollection::new, () -> new AcknowledgePartition(in, version)));
            skipTaggedFields(in);
            return topic;
        }));
        skipTaggedFields(in);
    }

    private static <E, C extends Collection<E>> C array(Readable in, IntFunction<C> withCapacity, Supplier<E> element) {
        int length = in.readUnsignedVarint() - 1;
        if (length < 0 || length > MAX_ELEMENTS || length > in.remaining()) { // remaining() also meters the array
            throw new IllegalArgumentException("invalid array length " + length);
        }
        C elements = withCapacity.apply(capacityFor(length));
        for (int i = 0; i < length; i++) {
            elements.add(element.get());
        }
        return elements;
    }

    private static String nullableString(Readable in) {
        int length = in.readUnsignedVarint() - 1;
        if (length > Short.MAX_VALUE) {
            throw new IllegalArgumentException("invalid string length " + length);
        }
        return length < 0 ? null : in.readString(length);
    }

    private static void skipTaggedFields(Readable in) {
        for (int fields = in.readUnsignedVarint(); fields > 0; fields--) {
            in.readUnsignedVarint();
            in.readArray(in.readUnsignedVarint());
        }
    }
}
