package io.braid.broker.feed;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Requests a page of the partitions that have data in a shard, ordered by topic id and partition. The pages and the
 * changes after a cursor that the reader received before the first page together cover the entire shard.
 */
public final class ShardPartitionsRequest extends FeedRequest {
    /** The start of a page. */
    public record Position(Uuid topicId, int partition) {
        /** The position of the first page, and the next position after the last page. */
        public static final Position START = new Position(Uuid.ZERO_UUID, 0);

        void write(ByteWriter out) {
            out.writeUuid(topicId);
            out.writeVarint(partition);
        }

        static Position read(ByteReader in) {
            return new Position(in.readUuid(), in.readVarint());
        }
    }

    private int shard;
    private long journal;
    private Position from;

    public ShardPartitionsRequest() {
        this(-1, List.of(), 0, 0, Position.START);
    }

    /** @param journal the journal of the reader's cursor; the request fails if the shard no longer has that journal */
    public ShardPartitionsRequest(int broker, List<String> prefixes, int shard, long journal, Position from) {
        super(FeedApis.SHARD_PARTITIONS, broker, prefixes);
        this.shard = shard;
        this.journal = journal;
        this.from = from;
    }

    public int shard() {
        return shard;
    }

    public long journal() {
        return journal;
    }

    public Position from() {
        return from;
    }

    @Override
    void encodeFields(ByteWriter out) {
        out.writeVarint(shard);
        out.writeLong(journal);
        from.write(out);
    }

    @Override
    void decodeFields(ByteReader in) {
        shard = in.readVarint();
        journal = in.readLong();
        from = Position.read(in);
    }
}
