package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/**
 * One result per requested part, in order. For a close request, the result is the leader epoch in which this broker
 * closed the part to writes, or -1 if it did not. For a reopen request, -1 means that the request must be retried.
 */
public final class EmptyTopicsResponse extends ReplicationMessage {
    private List<Integer> epochs = List.of();

    public EmptyTopicsResponse() {
        super(ReplicationApis.EMPTY_TOPICS);
    }

    public EmptyTopicsResponse(List<Integer> epochs) {
        this();
        this.epochs = List.copyOf(epochs);
    }

    public List<Integer> epochs() {
        return epochs;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeList(epochs, (to, epoch) -> to.writeSigned(epoch));
    }

    @Override
    protected void decode(ByteReader in) {
        epochs = in.readList(ByteReader::readSignedInt);
    }
}
