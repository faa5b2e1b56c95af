package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;

/** A notification about a client whose requests were forwarded earlier. It has no response. */
public final class ClientNotice extends VendorMessage {
    /** The type of the notification. */
    public enum Type {
        /** The client's connection has closed. */
        DISCONNECTED(0),
        /** The client's fetch should complete with the data that is available. */
        COMPLETE_FETCH(1),
        /**
         * The gateway has seen that a request was rejected unprocessed. Until this notice, all later requests of the
         * client must also be rejected, so that they do not overtake it.
         */
        RESUME(2);

        private final int code;

        Type(int code) {
            this.code = code;
        }

        private static Type of(int code) {
            for (Type updates : values()) {
                if (updates.code == code) {
                    return updates;
                }
            }
            throw new MalformedException("unknown notice type " + code);
        }
    }

    private long connection;
    private Type type = Type.DISCONNECTED;
    private long rejection;

    public ClientNotice() {
        super(ReplicationApis.CLIENT_NOTICE);
    }

    /**
     * Creates a notice.
     *
     * @param connection the client's connection number; see {@link RemoteClient}
     */
    public ClientNotice(long connection, Type type) {
        this(connection, type, 0);
    }

    /**
     * Creates a notice.
     *
     * @param rejection the number of the last rejection that the gateway has seen, for {@link Type#RESUME}
     */
    public ClientNotice(long connection, Type type, long rejection) {
        this();
        this.connection = connection;
        this.type = type;
        this.rejection = rejection;
    }

    public long connection() {
        return connection;
    }

    public Type type() {
        return type;
    }

    public long rejection() {
        return rejection;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeVarlong(connection);
        out.writeByte(type.code);
        out.writeVarlong(rejection);
    }

    @Override
    protected void decode(ByteReader in) {
        connection = in.readVarlong();
        type = Type.of(in.readByte());
        rejection = in.readVarlong();
    }
}
