package io.braid.broker.feed;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;

/** The base class of feed requests, which start with a broker and the prefixes of the topics to report. */
public abstract class FeedRequest extends VendorMessage {
    private int broker;
    private List<String> prefixes;

    FeedRequest(short apiKey, int broker, List<String> prefixes) {
        super(apiKey);
        this.broker = broker;
        this.prefixes = List.copyOf(prefixes);
    }

    /** Returns the broker to which a gateway forwards the request. Other listeners ignore it. */
    public final int broker() {
        return broker;
    }

    /** Returns the prefixes. An empty list selects every topic that is not internal. */
    public final List<String> prefixes() {
        return prefixes;
    }

    @Override
    protected final void encode(ByteWriter out) {
        out.writeVarint(broker);
        out.writeList(prefixes, ByteWriter::writeString);
        encodeFields(out);
    }

    @Override
    protected final void decode(ByteReader in) {
        broker = in.readVarint();
        prefixes = in.readList(ByteReader::readString);
        decodeFields(in);
    }

    abstract void encodeFields(ByteWriter out);

    abstract void decodeFields(ByteReader in);
}
