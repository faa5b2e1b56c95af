package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Reports that a broker is alive, and its desired state. Sent to every controller. */
public final class BrokerHeartbeatRequest extends VendorMessage {
    /** The desired state of a broker. */
    public enum Wish {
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
    private Wish wish = Wish.STAY_FENCED;

    public BrokerHeartbeatRequest() {
        super(VendorApis.BROKER_HEARTBEAT);
    }

    /**
     * Creates a heartbeat.
     *
     * @param version the metadata version that the broker has
     */
    public BrokerHeartbeatRequest(int brokerId, long brokerEpoch, long version, Wish wish) {
        this();
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.version = version;
        this.wish = wish;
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

    public Wish wish() {
        return wish;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeVarint(brokerId);
        out.writeVarlong(brokerEpoch);
        out.writeVarlong(version);
        out.writeByte(wish == Wish.SERVE ? 1 : wish == Wish.LEAVE ? 2 : 0);
    }

    @Override
    protected void decode(ByteReader in) {
        brokerId = in.readVarint();
        brokerEpoch = in.readVarlong();
        version = in.readVarlong();
        int value = in.readByte();
        wish = value == 1 ? Wish.SERVE : value == 2 ? Wish.LEAVE : Wish.STAY_FENCED;
    }
}
