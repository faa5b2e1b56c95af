package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.Objects;

/** Registers a broker with the active controller, which then associates the connection with that broker. */
public final class RegisterBrokerRequest extends VendorMessage {
    private byte[] proposal = {};
    private String clusterId = "";

    public RegisterBrokerRequest() {
        super(VendorApis.REGISTER_BROKER);
    }

    /**
     * Creates a registration.
     *
     * @param proposal an encoded RegisterBroker command with its request id
     * @param clusterId the cluster that the broker's data belongs to, or "" if none yet
     */
    public RegisterBrokerRequest(byte[] proposal, String clusterId) {
        this();
        this.proposal = proposal;
        this.clusterId = Objects.requireNonNull(clusterId);
    }

    public byte[] proposal() {
        return proposal;
    }

    /** Returns the cluster id, or "" if the broker does not belong to a cluster yet. */
    public String clusterId() {
        return clusterId;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeBytes(proposal);
        out.writeString(clusterId);
    }

    @Override
    protected void decode(ByteReader in) {
        proposal = in.readBytes();
        clusterId = in.readString();
    }
}
