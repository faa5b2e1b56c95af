package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.scan.RangeSet;
import org.apache.kafka.common.Uuid;

/**
 * Encodes a partition set in records: each topic id, followed by its ranges as (gap after the previous range, length).
 */
final class PartitionSetCodec {

    private PartitionSetCodec() {}

    static void write(ByteWriter out, PartitionSet set) {
        out.writeVarint(set.topicCount());
        set.forEach((topic, ranges) -> {
            out.writeUuid(topic);
            out.writeVarint(ranges.rangeCount());
            int end = 0;
            for (int i = 0; i < ranges.rangeCount(); i++) {
                out.writeVarint(ranges.first(i) - end);
                out.writeVarint(ranges.end(i) - ranges.first(i));
                end = ranges.end(i);
            }
        });
    }

    static PartitionSet read(ByteReader in) {
        int topics = in.readVarint();
        PartitionSet.Builder set = new PartitionSet.Builder(Math.min(topics, 1024));
        try {
            for (int t = 0; t < topics; t++) {
                Uuid topic = in.readUuid();
                int ranges = in.readVarint();
                RangeSet.Builder builder = new RangeSet.Builder();
                int end = 0;
                for (int i = 0; i < ranges; i++) {
                    int first = Math.addExact(end, in.readVarint());
                    end = Math.addExact(first, in.readVarint());
                    builder.add(first, end);
                }
                set.add(topic, builder.build());
            }
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new MalformedException("invalid partition set", e);
        }
        return set.build();
    }
}
