package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.protocol.Errors;

/** Reports whether the broker is fenced, and the image version that reflects this. */
public final class BrokerHeartbeatResponse extends VendorResponse {
    private boolean fenced = true;
    private long version;

    public BrokerHeartbeatResponse() {
        super(VendorApis.BROKER_HEARTBEAT);
    }

    public BrokerHeartbeatResponse(Errors error, String message, Leader leader, boolean fenced, long version) {
        super(VendorApis.BROKER_HEARTBEAT, error, message, leader);
        this.fenced = fenced;
        this.version = version;
    }

    public long version() {
        return version;
    }

    @Override
    protected void encodeBody(ByteWriter out) {
        out.writeBoolean(fenced);
        out.writeVarlong(version);
    }

    @Override
    protected void decodeBody(ByteReader in) {
        fenced = in.readBoolean();
        version = in.readVarlong();
    }
}
