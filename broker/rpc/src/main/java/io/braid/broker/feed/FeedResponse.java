package io.braid.broker.feed;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/** The base class of feed responses, which start with an error code and have no other field after an error. */
public abstract class FeedResponse extends VendorMessage {
    private Errors error;

    FeedResponse(short apiKey, Errors error) {
        super(apiKey);
        this.error = error;
    }

    public final Errors error() {
        return error;
    }

    @Override
    protected final void encode(ByteWriter out) {
        out.writeSigned(error.code());
        if (error == Errors.NONE) {
            encodeFields(out);
        }
    }

    @Override
    protected final void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        if (error == Errors.NONE) {
            decodeFields(in);
        }
    }

    abstract void encodeFields(ByteWriter out);

    abstract void decodeFields(ByteReader in);

    static void writeSettings(ByteWriter out, Map<String, String> settings) {
        out.writeList(List.copyOf(settings.entrySet()), (to, setting) -> {
            to.writeString(setting.getKey());
            to.writeString(setting.getValue());
        });
    }

    static Map<String, String> readSettings(ByteReader in) {
        Map<String, String> settings = new TreeMap<>();
        in.readList(from -> Map.entry(from.readString(), from.readString()))
                .forEach(setting -> settings.put(setting.getKey(), setting.getValue()));
        return Collections.unmodifiableMap(settings);
    }
}
