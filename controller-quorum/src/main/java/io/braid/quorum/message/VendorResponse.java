package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import org.apache.kafka.common.protocol.Errors;

/** The fields that start every controller response: the error and the current leader. */
public abstract class VendorResponse extends VendorMessage {
    private Errors error = Errors.NONE;
    private String message = "";
    private Leader leader = Leader.UNKNOWN;

    VendorResponse(short apiKey) {
        super(apiKey);
    }

    VendorResponse(short apiKey, Errors error, String message, Leader leader) {
        super(apiKey);
        this.error = error;
        this.message = message;
        this.leader = leader;
    }

    /**
     * The active controller, as far as the responding one knows.
     *
     * @param nodeId its node id, or -1
     * @param host the host of its controller listener, or "" if unknown
     * @param port the port of that listener
     */
    public record Leader(int nodeId, String host, int port) {
        public static final Leader UNKNOWN = new Leader(-1, "", 0);
    }

    public Errors error() {
        return error;
    }

    /** Returns the error message, or "". */
    public String message() {
        return message;
    }

    public Leader leader() {
        return leader;
    }

    @Override
    protected final void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeString(message);
        out.writeSigned(leader.nodeId());
        out.writeString(leader.host());
        out.writeVarint(leader.port());
        encodeBody(out);
    }

    @Override
    protected final void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        message = in.readString();
        leader = new Leader(in.readSignedInt(), in.readString(), in.readVarint());
        decodeBody(in);
    }

    protected abstract void encodeBody(ByteWriter out);

    protected abstract void decodeBody(ByteReader in);
}
