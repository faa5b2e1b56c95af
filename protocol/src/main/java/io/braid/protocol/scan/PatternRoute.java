package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/**
 * Where to read the topics of a pattern.
 *
 * @param shards all shards of the cluster
 * @param fetched the partitions that scans omit, in any slot: those of views, and those that have moved
 */
public record PatternRoute(List<Leader> shards, Matches fetched) {
    /** The leader of a shard, whose broker is -1 if there is none. */
    public record Leader(int shard, int broker, int epoch) {}

    void write(ByteWriter out) {
        out.writeList(shards, (to, one) -> {
            to.writeSigned(one.shard());
            to.writeSigned(one.broker());
            to.writeSigned(one.epoch());
        });
        fetched.write(out);
    }

    static PatternRoute read(ByteReader in) {
        return new PatternRoute(
                in.readList(from -> new Leader(from.readSignedInt(), from.readSignedInt(), from.readSignedInt())),
                Matches.read(in));
    }
}
