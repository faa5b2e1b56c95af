package io.braid.log.read;

import io.braid.log.index.SegmentIndex;
import io.braid.log.rows.BinarySearch;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.scan.RangeSet;
import java.io.IOException;
import org.apache.kafka.common.Uuid;

/** Selects ranges of one topic's partitions, by the numbers under which a log stores them. */
public record TopicRanges(Uuid topicId, RangeSet partitions) implements LogOrderReader.Topics {
    @Override
    public boolean contains(long idMsb, long idLsb) {
        return idMsb == topicId.getMostSignificantBits() && idLsb == topicId.getLeastSignificantBits();
    }

    @Override
    public boolean contains(long idMsb, long idLsb, int partition) {
        return contains(idMsb, idLsb) && partitions.contains(partition);
    }

    @Override
    public boolean mayBeIn(Segment segment) throws IOException {
        if (!segment.isSealed()) {
            return true;
        }
        SegmentIndex index = segment.index();
        PartitionKey first = PartitionKey.of(topicId, partitions.first());
        int firstRow =
                BinarySearch.first(0, index.partitions(), row -> index.key(row).compareTo(first) >= 0);
        for (int row = firstRow; row < index.partitions(); row++) {
            PartitionKey key = index.key(row);
            if (!contains(key.idMsb(), key.idLsb()) || key.partition() >= partitions.end()) {
                return false;
            }
            if (partitions.contains(key.partition())) {
                return true;
            }
        }
        return false;
    }
}
