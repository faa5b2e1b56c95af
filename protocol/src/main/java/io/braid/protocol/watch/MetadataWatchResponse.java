package io.braid.protocol.watch;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The shards and topics that differ from the client's metadata, as of one version. If {@link #full} is set, it contains
 * the complete state for the requested topics, which replaces the client's.
 */
public final class MetadataWatchResponse extends VendorMessage {
    private Errors error = Errors.NONE;
    private long version;
    private boolean full;
    private String clusterId = "";
    private List<Broker> brokers = List.of();
    private List<Integer> removedBrokers = List.of();
    private List<Shard> shards = List.of();
    private List<Topic> topics = List.of();

    /**
     * A broker's address for the listener that received the request.
     *
     * @param rack empty if the broker has none
     */
    public record Broker(int id, String host, int port, String rack) {}

    /**
     * The leader of a shard.
     *
     * @param id pool id * 65,536 + index in the pool
     * @param leader the broker id, or -1
     */
    public record Shard(int id, int leader, int leaderEpoch) {}

    /** Maps each partition {@code p >= from} to the shard {@code pool[(first + (p - from) * stride) mod modulus]}. */
    public record Rule(int from, int pool, int first, int stride, int modulus) {}

    /**
     * A topic and all its placement rules.
     *
     * @param error NONE, UNKNOWN_TOPIC_OR_PARTITION or TOPIC_AUTHORIZATION_FAILED; with an error, only the name is
     *     set
     */
    public record Topic(String name, Errors error, Uuid id, int partitionCount, List<Rule> rules) {
        public Topic {
            rules = List.copyOf(rules);
        }

        public static Topic failed(String name, Errors error) {
            return new Topic(name, error, Uuid.ZERO_UUID, 0, List.of());
        }
    }

    public MetadataWatchResponse() {
        super(WatchApi.KEY);
    }

    /**
     * Creates a successful response.
     *
     * @param version the metadata version
     * @param brokers all live brokers if {@code full}; otherwise those that are new or have a new address
     * @param removedBrokers the ids of brokers that are no longer alive; empty if {@code full}
     */
    public MetadataWatchResponse(
            long version,
            boolean full,
            String clusterId,
            List<Broker> brokers,
            List<Integer> removedBrokers,
            List<Shard> shards,
            List<Topic> topics) {
        this();
        this.version = version;
        this.full = full;
        this.clusterId = clusterId;
        this.brokers = List.copyOf(brokers);
        this.removedBrokers = List.copyOf(removedBrokers);
        this.shards = List.copyOf(shards);
        this.topics = List.copyOf(topics);
    }

    public static MetadataWatchResponse failed(Errors error) {
        MetadataWatchResponse response = new MetadataWatchResponse();
        response.error = error;
        return response;
    }

    public Errors error() {
        return error;
    }

    public long version() {
        return version;
    }

    public boolean full() {
        return full;
    }

    public String clusterId() {
        return clusterId;
    }

    public List<Broker> brokers() {
        return brokers;
    }

    public List<Integer> removedBrokers() {
        return removedBrokers;
    }

    public List<Shard> shards() {
        return shards;
    }

    public List<Topic> topics() {
        return topics;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeInt16(error.code());
        out.writeLong(version);
        out.writeBoolean(full);
        out.writeString(clusterId);
        out.writeList(brokers, MetadataWatchResponse::encodeBroker);
        out.writeList(removedBrokers, ByteWriter::writeInt32);
        out.writeList(shards, MetadataWatchResponse::encodeShard);
        out.writeList(topics, MetadataWatchResponse::encodeTopic);
    }

    private static void encodeBroker(ByteWriter out, Broker broker) {
        out.writeInt32(broker.id());
        out.writeString(broker.host());
        out.writeInt32(broker.port());
        out.writeString(broker.rack());
    }

    private static void encodeShard(ByteWriter out, Shard shard) {
        out.writeInt32(shard.id());
        out.writeInt32(shard.leader());
        out.writeInt32(shard.leaderEpoch());
    }

    private static void encodeTopic(ByteWriter out, Topic topic) {
        out.writeString(topic.name());
        out.writeInt16(topic.error().code());
        out.writeUuid(topic.id());
        out.writeVarint(topic.partitionCount());
        out.writeList(topic.rules(), MetadataWatchResponse::encodeRule);
    }

    private static void encodeRule(ByteWriter out, Rule rule) {
        out.writeVarint(rule.from());
        out.writeVarint(rule.pool());
        out.writeVarint(rule.first());
        out.writeVarint(rule.stride());
        out.writeVarint(rule.modulus());
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode(in.readInt16());
        version = in.readLong();
        full = in.readBoolean();
        clusterId = in.readString();
        brokers = in.readList(
                from -> new Broker(from.readInt32(), from.readString(), from.readInt32(), from.readString()));
        removedBrokers = in.readList(ByteReader::readInt32);
        shards = in.readList(from -> new Shard(from.readInt32(), from.readInt32(), from.readInt32()));
        topics = in.readList(MetadataWatchResponse::decodeTopic);
    }

    private static Topic decodeTopic(ByteReader in) {
        return new Topic(
                in.readString(),
                Errors.forCode(in.readInt16()),
                in.readUuid(),
                in.readVarint(),
                in.readList(from -> new Rule(
                        from.readVarint(),
                        from.readVarint(),
                        from.readVarint(),
                        from.readVarint(),
                        from.readVarint())));
    }
}
