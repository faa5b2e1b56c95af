package io.braid.broker.feed;

import io.braid.broker.feed.ShardPartitionsRequest.Position;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** A page of the partitions that have data in a shard. A page can be empty without being the last. */
public final class ShardPartitionsResponse extends FeedResponse {
    private List<Change> partitions = List.of();
    private Position next = Position.START;

    public ShardPartitionsResponse() {
        this(Errors.NONE);
    }

    public ShardPartitionsResponse(Errors error) {
        super(FeedApis.SHARD_PARTITIONS, error);
    }

    public ShardPartitionsResponse(List<Change> partitions, Position next) {
        this();
        this.partitions = List.copyOf(partitions);
        this.next = next;
    }

    public List<Change> partitions() {
        return partitions;
    }

    /** Returns the start of the next page, or {@link Position#START} if this page is the last. */
    public Position next() {
        return next;
    }

    @Override
    void encodeFields(ByteWriter out) {
        out.writeList(partitions, Change::write);
        next.write(out);
    }

    @Override
    void decodeFields(ByteReader in) {
        partitions = in.readList(Change::read);
        next = Position.read(in);
    }
}
