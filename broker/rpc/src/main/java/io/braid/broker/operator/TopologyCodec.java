package io.braid.broker.operator;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataCodecs;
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

/** Encodes the brokers, pools, shards and controllers of an image as metadata records. Stateless. */
final class TopologyCodec {
    private TopologyCodec() {}

    static void write(ByteWriter out, ClusterImage image) {
        out.writeVarlong(image.version());
        out.writeList(records(image), MetadataCodecs::writeMetadataRecord);
    }

    static ClusterImage read(ByteReader in) {
        long version = in.readVarlong();
        List<MetadataRecord> records = in.readList(MetadataCodecs::readMetadataRecord);
        try {
            return ClusterImage.EMPTY.apply(version, records);
        } catch (IllegalStateException e) {
            throw new MalformedException("invalid metadata image: " + e.getMessage(), e);
        }
    }

    private static List<MetadataRecord> records(ClusterImage image) {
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
}
