package io.braid.broker.metadata;

import io.braid.image.TopicImage;
import io.braid.image.placement.Placement;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacementTag;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;

/**
 * Creates the topics of one Metadata response. The entries of a shard's partitions differ only in their index, so a wide
 * topic encodes each shard once and copies the bytes. Used by one thread at a time.
 */
final class MetadataTopics {
    /** Copying pays off once a topic has this many partitions for each shard of its pool. */
    private static final int MIN_PARTITIONS_PER_SHARD = 4;

    /** An entry's partition index follows its error code. */
    private static final int INDEX_AT = Short.BYTES;

    private final ListenerView view;
    private final short version;
    private final boolean placements;
    private final Int2ObjectHashMap<byte[]> entriesByShard = new Int2ObjectHashMap<>();

    /** @param placements whether the client requested {@link KeyPlacementTag} */
    MetadataTopics(ListenerView view, short version, boolean placements) {
        this.placements = placements;
        this.view = view;
        this.version = version;
    }

    /** Returns a topic with only its partitions and key placement set. It must be encoded in this object's version. */
    MetadataResponseTopic withPartitions(TopicImage topic) {
        // A moved partition has its own leader epoch.
        boolean tagged = placements && topic.keyPlacement().partitioner() != KeyPartitioner.NONE;
        boolean copies = !tagged
                && topic.relocations().isEmpty()
                && topic.partitionCount() / MIN_PARTITIONS_PER_SHARD
                        >= topic.placements().last().modulus();
        MetadataResponseTopic response = copies ? new WideTopic(topic) : new MetadataResponseTopic();
        if (tagged) {
            KeyPlacementTag.add(response, topic.keyPlacement());
        }
        return response.setPartitions(new MetadataPartitions(view, topic, version));
    }

    private byte[] encode(Message message) {
        return MessageUtil.byteBufferToArray(
                MessageUtil.toByteBufferAccessor(message, version).buffer());
    }

    /** Receives the partitions from {@code from} to {@code end}, whose entries repeat {@code cycle}. */
    private interface PlacementVisitor {
        void visit(int from, int end, byte[][] cycle);
    }

    /** Writes the same bytes as the generated class. */
    private final class WideTopic extends MetadataResponseTopic {
        private final TopicImage topic;

        WideTopic(TopicImage topic) {
            this.topic = topic;
        }

        @Override
        public void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
            withoutPartitions().addSize(size, cache, version);
            size.addBytes(ChunkedMetadataResponse.lengthSize(topic.partitionCount(), version)
                    - ChunkedMetadataResponse.lengthSize(0, version));
            forEachPlacement((from, end, cycle) -> {
                for (int i = 0; i < cycle.length; i++) {
                    size.addBytes(cycle[i].length * ((end - from - i - 1) / cycle.length + 1));
                }
            });
        }

        @Override
        public void write(Writable out, ObjectSerializationCache cache, short version) {
            byte[] fields = encode(withoutPartitions());
            // The authorized operations and the empty tagged fields follow the partitions.
            int tail = fields.length - (version >= 8 ? Integer.BYTES : 0) - (version >= 9 ? 1 : 0);
            out.writeByteArray(Arrays.copyOf(fields, tail - ChunkedMetadataResponse.lengthSize(0, version)));
            ChunkedMetadataResponse.writeLength(out, topic.partitionCount(), version);
            forEachPlacement((from, end, cycle) -> writePartitions(out, from, end, cycle));
            out.writeByteArray(Arrays.copyOfRange(fields, tail, fields.length));
        }

        private MetadataResponseTopic withoutPartitions() {
            return new MetadataResponseTopic()
                    .setErrorCode(errorCode())
                    .setName(name())
                    .setTopicId(topicId())
                    .setIsInternal(isInternal())
                    .setTopicAuthorizedOperations(topicAuthorizedOperations());
        }

        private void forEachPlacement(PlacementVisitor visitor) {
            int count = topic.placements().size();
            for (int i = 0; i < count; i++) {
                Placement placement = topic.placements().get(i);
                int from = placement.fromPartition();
                int end = i + 1 < count ? topic.placements().get(i + 1).fromPartition() : topic.partitionCount();
                byte[][] cycle = new byte[Math.min(placement.modulus(), end - from)][];
                for (int at = 0; at < cycle.length; at++) {
                    cycle[at] = entry(placement.shardOf(from + at), from + at);
                }
                visitor.visit(from, end, cycle);
            }
        }

        private byte[] entry(int shardId, int partition) {
            byte[] entry = entriesByShard.get(shardId);
            if (entry == null) {
                entry = encode(partitions().get(partition));
                entriesByShard.put(shardId, entry);
            }
            return entry;
        }
    }

    private static void writePartitions(Writable out, int from, int end, byte[][] cycle) {
        int bytes = 0;
        for (byte[] entry : cycle) {
            bytes += entry.length;
        }
        ByteBuffer block = ByteBuffer.allocate(bytes);
        for (byte[] entry : cycle) {
            block.put(entry);
        }
        for (int partition = from; partition < end; partition += cycle.length) {
            int used = setIndexes(block.array(), cycle, partition, Math.min(cycle.length, end - partition));
            out.writeByteArray(used == bytes ? block.array() : Arrays.copyOf(block.array(), used));
        }
    }

    /**
     * Numbers the first entries of a block, and returns their size. It avoids method calls, because wide responses are
     * rare enough to run in the interpreter.
     */
    private static int setIndexes(byte[] block, byte[][] cycle, int first, int count) {
        int at = 0;
        for (int i = 0; i < count; i++) {
            int index = first + i;
            block[at + INDEX_AT] = (byte) (index >>> 24);
            block[at + INDEX_AT + 1] = (byte) (index >>> 16);
            block[at + INDEX_AT + 2] = (byte) (index >>> 8);
            block[at + INDEX_AT + 3] = (byte) index;
            at += cycle[i].length;
        }
        return at;
    }
}
