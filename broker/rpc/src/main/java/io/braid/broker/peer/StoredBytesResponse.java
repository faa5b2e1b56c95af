package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.Map;

/** The stored bytes of all brokers by prefix. The response is incomplete until every broker has reported. */
public final class StoredBytesResponse extends ReplicationMessage {
    /** The response while some brokers have not reported. */
    public static final StoredBytesResponse INCOMPLETE = new StoredBytesResponse();

    private boolean complete;
    private Map<String, Long> bytes = Map.of();

    public StoredBytesResponse() {
        super(ReplicationApis.STORED_BYTES);
    }

    public StoredBytesResponse(Map<String, Long> bytes) {
        this();
        this.complete = true;
        this.bytes = Map.copyOf(bytes);
    }

    public boolean complete() {
        return complete;
    }

    public Map<String, Long> bytes() {
        return bytes;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeBoolean(complete);
        StoredBytesRequest.write(out, bytes);
    }

    @Override
    protected void decode(ByteReader in) {
        complete = in.readBoolean();
        bytes = StoredBytesRequest.read(in);
    }
}
