package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Reports that a broker is alive, and its desired state. Sent to every controller. */
public final class BrokerHeartbeatRequest extends VendorMessage {
    /** The desired state of a broker. */
    public enum DesiredState {
        /** Registered only, while it recovers its logs. */
        STAY_FENCED,
        /** Unfenced and eligible for leadership. */
        SERVE,
        /** Fenced for a controlled shutdown. */
        LEAVE
    }

    private int brokerId;
    private long brokerEpoch;
    private long version;
    private DesiredState desiredState = DesiredState.STAY_FENCED;

    public BrokerHeartbeatRequest() {
        super(VendorApis.BROKER_HEARTBEAT);
    }

    /** Creates a heartbeat. {@code version} is the version of the broker's metadata image. */
    public BrokerHeartbeatRequest(int brokerId, long brokerEpoch, long version, DesiredState desiredState) {
        this();
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.version = version;
        this.desiredState = desiredState;
    }

    public int brokerId() {
        return brokerId;
    }

    public long brokerEpoch() {
        return brokerEpoch;
    }

    public long version() {
        return version;
    }

    public DesiredState desiredState() {
        return desiredState;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeVarint(brokerId);
        out.writeVarlong(brokerEpoch);
        out.writeVarlong(version);
        out.writeByte(desiredState == DesiredState.SERVE ? 1 : desiredState == DesiredState.LEAVE ? 2 : 0);
    }

    @Override
    protected void decode(ByteReader in) {
        brokerId = in.readVarint();
        brokerEpoch = in.readVarlong();
        version = in.readVarlong();
        int value = in.readByte();
        desiredState = value == 1 ? DesiredState.SERVE : value == 2 ? DesiredState.LEAVE : DesiredState.STAY_FENCED;
    }
}
