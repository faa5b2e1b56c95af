package io.braid.broker.metadata;

import java.util.Iterator;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * A Metadata response whose topics are generated during encoding, once for the size and once for the bytes, and are
 * never all in memory. A response with a million topics therefore costs only its encoded size.
 *
 * <p>The bytes equal those of the generated class. That class encodes the response without topics, and the result is
 * split where the topics belong, which works because only fixed-size fields follow them.
 *
 * <p>For encoding only: {@link #topics()} is empty. Immutable as long as every iteration yields the same topics, as it
 * does when they come from an image.
 */
final class ChunkedMetadataResponse extends MetadataResponseData {

    /** The number of topics whose encoded strings are cached at a time. */
    private static final int CHUNK = 64;

    private final int topicCount;
    private final Iterable<MetadataResponseTopic> streamed;

    /**
     * @param frame the response without its topics
     * @param topicCount how many topics {@code topics} yields
     * @param topics yields the same topics every time it is iterated; an iterator may reuse one object for all
     */
    ChunkedMetadataResponse(MetadataResponseData frame, int topicCount, Iterable<MetadataResponseTopic> topics) {
        setThrottleTimeMs(frame.throttleTimeMs());
        setBrokers(frame.brokers().duplicate());
        setClusterId(frame.clusterId());
        setControllerId(frame.controllerId());
        setClusterAuthorizedOperations(frame.clusterAuthorizedOperations());
        setErrorCode(frame.errorCode());
        this.topicCount = topicCount;
        this.streamed = topics;
    }

    @Override
    public void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
        super.addSize(size, cache, version);
        size.addBytes(lengthSize(topicCount, version) - lengthSize(0, version));
        Iterator<MetadataResponseTopic> topics = streamed.iterator();
        while (topics.hasNext()) {
            ObjectSerializationCache chunkCache = new ObjectSerializationCache();
            for (int i = 0; i < CHUNK && topics.hasNext(); i++) {
                topics.next().addSize(size, chunkCache, version);
            }
        }
    }

    @Override
    public void write(Writable writable, ObjectSerializationCache cache, short version) {
        MetadataResponseData withoutTopics = duplicate();
        ByteBufferAccessor outer = MessageUtil.toByteBufferAccessor(withoutTopics, version);
        byte[] bytes = outer.buffer().array();
        int tail = tailSize(version);
        int head = outer.buffer().limit() - tail - lengthSize(0, version);
        writable.writeByteArray(java.util.Arrays.copyOfRange(bytes, 0, head));
        writeLength(writable, topicCount, version);
        Iterator<MetadataResponseTopic> topics = streamed.iterator();
        while (topics.hasNext()) {
            ObjectSerializationCache chunkCache = new ObjectSerializationCache();
            for (int i = 0; i < CHUNK && topics.hasNext(); i++) {
                MetadataResponseTopic topic = topics.next();
                topic.addSize(new MessageSizeAccumulator(), chunkCache, version);
                topic.write(writable, chunkCache, version);
            }
        }
        int end = outer.buffer().limit();
        writable.writeByteArray(java.util.Arrays.copyOfRange(bytes, end - tail, end));
    }

    static void writeLength(Writable writable, int count, short version) {
        if (isFlexible(version)) {
            writable.writeUnsignedVarint(count + 1);
        } else {
            writable.writeInt(count);
        }
    }

    static int lengthSize(int count, short version) {
        return isFlexible(version) ? ByteUtils.sizeOfUnsignedVarint(count + 1) : Integer.BYTES;
    }

    /**
     * Returns the size of the fields after the topics: cluster operations (versions 8 to 10), the error code (from 13)
     * and empty tagged fields.
     */
    private static int tailSize(short version) {
        return (version >= 8 && version <= 10 ? Integer.BYTES : 0)
                + (version >= 13 ? Short.BYTES : 0)
                + (isFlexible(version) ? 1 : 0);
    }

    private static boolean isFlexible(short version) {
        return version >= 9;
    }
}
