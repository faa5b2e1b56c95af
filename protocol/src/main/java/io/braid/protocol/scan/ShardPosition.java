package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/**
 * A position between two batches of a shard's log. It is valid on all replicas.
 *
 * @param offset the log-wide offset, as in a view; 0 for the start of the log, or {@link #END}
 * @param epoch the shard's leader epoch of the entry before the position, or -1 to skip the truncation check
 */
public record ShardPosition(int shard, long offset, int epoch) {
    /** In a request, the end of the committed log. */
    public static final long END = -1;

    public static ShardPosition start(int shard) {
        return new ShardPosition(shard, 0, -1);
    }

    public static ShardPosition end(int shard) {
        return new ShardPosition(shard, END, -1);
    }

    void write(ByteWriter out) {
        out.writeSigned(shard);
        out.writeSigned(offset);
        out.writeSigned(epoch);
    }

    static ShardPosition read(ByteReader in) {
        return new ShardPosition(in.readSignedInt(), in.readSigned(), in.readSignedInt());
    }
}
