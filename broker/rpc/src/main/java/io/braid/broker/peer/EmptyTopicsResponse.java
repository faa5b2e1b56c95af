package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/** For each part that was asked for, in order, the epoch in which this broker leads the shard and has closed it to writes; -1 if it has not. Where it was to be opened, -1 if that has to be asked for again. */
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
