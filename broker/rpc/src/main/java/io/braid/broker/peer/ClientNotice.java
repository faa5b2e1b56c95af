package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;

/** News of a client whose requests were sent before. It gets no answer. */
public final class ClientNotice extends VendorMessage {
    /** What there is to know. */
    public enum News {
        /** Its connection has ended. */
        GONE(0),
        /** Its fetch should be answered with what there is. */
        WAITS_NO_LONGER(1),
        /**
         * Its gateway knows of a refusal without a look. Until then all that came behind it had to be refused too, so as not to pass it.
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
            throw new MalformedException("no news " + code);
        }
    }

    private long connection;
    private News news = News.GONE;
    private long refusal;

    public ClientNotice() {
        super(ReplicationApis.CLIENT_NOTICE);
    }

    /** @param connection the client's number, see {@link RemoteClient} */
    public ClientNotice(long connection, News news) {
        this(connection, news, 0);
    }

    /** @param refusal the last one that is known, for {@link News#GOES_ON} */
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
