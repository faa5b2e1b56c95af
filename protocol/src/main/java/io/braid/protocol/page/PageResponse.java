package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/** The base class of page responses, which all start with an error code. */
public abstract class PageResponse extends VendorMessage {
    private Errors error;

    PageResponse(short apiKey, Errors error) {
        super(apiKey);
        this.error = Objects.requireNonNull(error);
    }

    public final Errors error() {
        return error;
    }

    @Override
    protected final void encode(ByteWriter out) {
        out.writeSigned(error.code());
        if (error == Errors.NONE) {
            encodePage(out);
        }
    }

    @Override
    protected final void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        if (error == Errors.NONE) {
            decodePage(in);
        }
    }

    /** Returns the fields of a successful response. */
    abstract List<Object> fields();

    @Override
    public final String toString() {
        return getClass().getSimpleName() + (error == Errors.NONE ? fields() : "(" + error + ")");
    }

    abstract void encodePage(ByteWriter out);

    abstract void decodePage(ByteReader in);
}
