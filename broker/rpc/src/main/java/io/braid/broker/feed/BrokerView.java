package io.braid.broker.feed;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/**
 * The cluster as the responding broker sees it, from which a reader judges whether a response can be stale.
 *
 * @param broker the responding broker
 * @param version the version of its metadata
 * @param leased whether the controllers have acknowledged its session so recently that they cannot have fenced it
 * @param liveBrokers the brokers that are not fenced
 */
public record BrokerView(int broker, long version, boolean leased, List<Integer> liveBrokers) {
    static final BrokerView NONE = new BrokerView(-1, -1, false, List.of());

    void write(ByteWriter out) {
        out.writeSigned(broker);
        out.writeSigned(version);
        out.writeBoolean(leased);
        out.writeList(liveBrokers, ByteWriter::writeVarint);
    }

    static BrokerView read(ByteReader in) {
        return new BrokerView(
                in.readSignedInt(), in.readSigned(), in.readBoolean(), in.readList(ByteReader::readVarint));
    }
}
