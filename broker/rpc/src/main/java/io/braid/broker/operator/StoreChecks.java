package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/**
 * The results of the checks of the object store, for one broker or for the cluster.
 *
 * @param running whether a requested check or a repair is in progress
 * @param conflict the reason why the store must not be changed, or an empty string
 * @param shards the led shards that have damaged or stranded objects
 * @param unreadable the records that their leaders cannot read; at most {@link #MAX_RANGES}
 */
public record StoreChecks(boolean running, String conflict, List<Shard> shards, List<Range> unreadable) {
    public static final int MAX_RANGES = 1000;
    public static final StoreChecks NONE = new StoreChecks(false, "", List.of(), List.of());

    public record Shard(int id, int damagedObjects, int strandedObjects) {}

    /** Both offsets are inclusive. */
    public record Range(String topic, int partition, long firstOffset, long lastOffset) {}

    public void write(ByteWriter out) {
        out.writeBoolean(running);
        out.writeString(conflict);
        out.writeList(shards, (to, shard) -> {
            to.writeVarint(shard.id());
            to.writeVarint(shard.damagedObjects());
            to.writeVarint(shard.strandedObjects());
        });
        out.writeList(unreadable, (to, range) -> {
            to.writeString(range.topic());
            to.writeVarint(range.partition());
            to.writeVarlong(range.firstOffset());
            to.writeVarlong(range.lastOffset());
        });
    }

    public static StoreChecks read(ByteReader in) {
        return new StoreChecks(
                in.readBoolean(),
                in.readString(),
                in.readList(from -> new Shard(from.readVarint(), from.readVarint(), from.readVarint())),
                in.readList(from ->
                        new Range(from.readString(), from.readVarint(), from.readVarlong(), from.readVarlong())));
    }
}
