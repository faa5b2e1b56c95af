package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;

/** A notification about a client whose requests were forwarded earlier. It has no response. */
public final class ClientNotice extends VendorMessage {
    /** The type of the notification. */
    public enum News {
        /** The client's connection has closed. */
        GONE(0),
        /** The client's fetch should complete with the data that is available. */
        WAITS_NO_LONGER(1),
        /**
         * The gateway has seen that a request was rejected unprocessed. Until this notice, all later requests of the
         * client must also be rejected, so that they do not overtake it.
         */
        GOES_ON(2);

        private final int code;

        News(int code) {
            this.code = code;
        }

        private static News of(int code) {
            for (News news : values()) {
                if (news.code == code) {
                    return news;
                }
            }
            throw new MalformedException("unknown notice type " + code);
        }
    }

    private long connection;
    private News news = News.GONE;
    private long refusal;

    public ClientNotice() {
        super(ReplicationApis.CLIENT_NOTICE);
    }

    /**
     * Creates a notice.
     *
     * @param connection the client's connection number; see {@link RemoteClient}
     */
    public ClientNotice(long connection, News news) {
        this(connection, news, 0);
    }

    /**
     * Creates a notice.
     *
     * @param refusal the number of the last rejection that the gateway has seen, for {@link News#GOES_ON}
     */
    public ClientNotice(long connection, News news, long refusal) {
        this();
        this.connection = connection;
        this.news = news;
        this.refusal = refusal;
    }

    public long connection() {
        return connection;
    }

    public News news() {
        return news;
    }

    public long refusal() {
        return refusal;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeVarlong(connection);
        out.writeByte(news.code);
        out.writeVarlong(refusal);
    }

    @Override
    protected void decode(ByteReader in) {
        connection = in.readVarlong();
        news = News.of(in.readByte());
        refusal = in.readVarlong();
    }
}
