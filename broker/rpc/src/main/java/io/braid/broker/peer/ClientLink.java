package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/**
 * The first message on a connection that carries the requests of a gateway's clients. It identifies the sender and has
 * no response. Unread requests from an earlier connection of the same gateway thread are then discarded.
 */
public final class ClientLink extends VendorMessage {
    private int broker;
    private int thread;
    private long run;
    private long number;

    public ClientLink() {
        super(ReplicationApis.CLIENT_LINK);
    }

    /**
     * Creates the message.
     *
     * @param broker the id of the gateway
     * @param thread the index of the gateway's event loop
     * @param run the gateway's broker epoch
     * @param number increases with each connection that the thread opens
     */
    public ClientLink(int broker, int thread, long run, long number) {
        this();
        this.broker = broker;
        this.thread = thread;
        this.run = run;
        this.number = number;
    }

    /** A gateway thread, which has one connection at a time. */
    public record Origin(int broker, int thread) {}

    public Origin origin() {
        return new Origin(broker, thread);
    }

    /** Returns whether this connection was opened after another one from the same origin. */
    public boolean isAfter(ClientLink other) {
        return run != other.run ? run > other.run : number > other.number;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeVarint(broker);
        out.writeVarint(thread);
        out.writeVarlong(run);
        out.writeVarlong(number);
    }

    @Override
    protected void decode(ByteReader in) {
        broker = in.readVarint();
        thread = in.readVarint();
        run = in.readVarlong();
        number = in.readVarlong();
    }
}
