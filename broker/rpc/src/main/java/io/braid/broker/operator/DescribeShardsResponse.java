package io.braid.broker.operator;

import io.braid.controller.RecordCodec;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.BrokerCordoned;
import io.braid.image.MetadataRecord.BrokerRegistered;
import io.braid.image.MetadataRecord.ClusterCreated;
import io.braid.image.MetadataRecord.ControllersChanged;
import io.braid.image.MetadataRecord.PoolChanged;
import io.braid.image.MetadataRecord.PoolCreated;
import io.braid.image.MetadataRecord.ShardChanged;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The brokers, pools, shards and controllers, encoded as the metadata records of an image without topics and configs.
 */
public final class DescribeShardsResponse extends OperatorResponse {
    private String listener = "";
    private ClusterImage image = ClusterImage.EMPTY;
    private List<PoolTopics> topics = List.of();

    /**
     * The topics that have partitions in a pool.
     *
     * @param count the total number of topics
     * @param names the first names in sorted order, at most {@code DescribeShardsHandler.MAX_NAMES}
     */
    public record PoolTopics(int poolId, int count, List<String> names) {
        public PoolTopics {
            names = List.copyOf(names);
        }
    }

    public DescribeShardsResponse() {
        super(OperatorApis.DESCRIBE_SHARDS);
    }

    public DescribeShardsResponse(Errors error, String message) {
        super(OperatorApis.DESCRIBE_SHARDS, error, message);
    }

    public DescribeShardsResponse(String listener, ClusterImage image, List<PoolTopics> topics) {
        this();
        this.listener = listener;
        this.image = image;
        this.topics = List.copyOf(topics);
    }

    /**
     * Returns the listener that received the request, on which the other brokers can also be reached. Returns an empty
     * string for a gateway listener; requests for other brokers must then go through the gateway.
     */
    public String listener() {
        return listener;
    }

    /** Returns the image, without topics and configs. */
    public ClusterImage image() {
        return image;
    }

    /** Returns one entry for each pool of the requested topic. */
    public List<PoolTopics> topics() {
        return topics;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeString(listener);
        out.writeVarlong(image.version());
        RecordCodec.writeAll(out, records());
        out.writeList(topics, (to, pool) -> {
            to.writeVarint(pool.poolId());
            to.writeVarint(pool.count());
            to.writeList(pool.names(), ByteWriter::writeString);
        });
    }

    private List<MetadataRecord> records() {
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new ClusterCreated(image.clusterId(), image.metadataVersion()));
        for (BrokerImage broker : image.brokers()) {
            records.add(new BrokerRegistered(broker));
            if (broker.cordoned()) {
                records.add(new BrokerCordoned(broker.id(), true));
            }
        }
        image.pools().forEach(pool -> {
            records.add(new PoolCreated(pool.id(), pool.poolClass(), pool.replicationFactor(), pool.rackAware()));
            records.add(new PoolChanged(pool.id(), pool.replicationFactor(), pool.uncleanElection()));
        });
        image.shards().forEach(shard -> records.add(new ShardChanged(shard)));
        records.add(new ControllersChanged(image.controllers()));
        return records;
    }

    @Override
    void decodeBody(ByteReader in) {
        listener = in.readString();
        long version = in.readVarlong();
        List<MetadataRecord> records = RecordCodec.readAll(in);
        try {
            image = ClusterImage.EMPTY.apply(version, records);
        } catch (IllegalStateException e) {
            throw new MalformedException("invalid metadata image: " + e.getMessage(), e);
        }
        topics = in.readList(
                from -> new PoolTopics(from.readVarint(), from.readVarint(), from.readList(ByteReader::readString)));
    }
}
