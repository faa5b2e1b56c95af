package io.braid.broker.peer;

import io.braid.image.TopicImage;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * Requests the high watermarks of partitions from their leader. It is meant for occasional monitoring, not for
 * fetching.
 */
public final class HighWatermarksRequest extends ReplicationMessage {
    /** The maximum number of partitions in a request. */
    public static final int MAX_PARTITIONS = 100_000;

    private String clusterId = "";
    private List<Partition> partitions = List.of();

    public HighWatermarksRequest() {
        super(ReplicationApis.HIGH_WATERMARKS);
    }

    /**
     * Creates a request.
     *
     * @param clusterId the sender's cluster id; requests from other clusters are rejected
     */
    public HighWatermarksRequest(String clusterId, List<Partition> partitions) {
        this();
        this.clusterId = clusterId;
        this.partitions = List.copyOf(partitions);
    }

    /**
     * A partition of a topic.
     *
     * @param committed for a view topic, the offset from which the leader counts records; otherwise
     *     {@link #NO_OFFSET}
     */
    public record Partition(Uuid topicId, int partition, long committed) {
        public static final long NO_OFFSET = -1;

        public Partition {
            Objects.requireNonNull(topicId);
        }

        public Partition(Uuid topicId, int partition) {
            this(topicId, partition, NO_OFFSET);
        }

        /** Creates the entry that queries a partition for the lag of a committed offset. */
        public static Partition forLag(TopicImage topic, int partition, long committed) {
            return new Partition(topic.id(), partition, topic.isView() ? committed : NO_OFFSET);
        }
    }

    public String clusterId() {
        return clusterId;
    }

    public List<Partition> partitions() {
        return partitions;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeList(partitions, (to, of) -> {
            to.writeUuid(of.topicId());
            to.writeVarint(of.partition());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        partitions = in.readList(from -> new Partition(from.readUuid(), from.readVarint()));
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        if (partitions.stream().anyMatch(one -> one.committed() != Partition.NO_OFFSET)) {
            partitions.forEach(one -> out.writeSigned(one.committed()));
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        partitions = partitions.stream()
                .map(one -> new Partition(one.topicId(), one.partition(), in.readSigned()))
                .toList();
    }
}
