package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/**
 * The first message on a connection that carries requests of a gateway's clients: whose it is. It gets no answer. Requests that an earlier connection
 * of the same thread has left unread are not served any more.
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
     * @param broker the gateway
     * @param thread which of its event loops
     * @param run the gateway's broker epoch
     * @param number grows with each connection that the thread makes
     */
    public ClientLink(int broker, int thread, long run, long number) {
        this();
        this.broker = broker;
        this.thread = thread;
        this.run = run;
        this.number = number;
    }

    /** One of them has one connection at a time. */
    public record Origin(int broker, int thread) {}

    public Origin origin() {
        return new Origin(broker, thread);
    }

    /** Whether it was made after another one of the same origin. */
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
