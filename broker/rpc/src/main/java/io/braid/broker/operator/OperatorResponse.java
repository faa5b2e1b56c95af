package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import org.apache.kafka.common.protocol.Errors;

/** The base of all operator responses, which start with an error code and a message. */
public abstract class OperatorResponse extends VendorMessage {
    private Errors error = Errors.NONE;
    private String message = "";

    OperatorResponse(short apiKey) {
        super(apiKey);
    }

    OperatorResponse(short apiKey, Errors error, String message) {
        super(apiKey);
        this.error = error;
        this.message = message;
    }

    public Errors error() {
        return error;
    }

    /** Returns the error message, or an empty string if there is none. */
    public String message() {
        return message;
    }

    @Override
    protected final void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeString(message);
        encodeBody(out);
    }

    @Override
    protected final void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        message = in.readString();
        decodeBody(in);
    }

    abstract void encodeBody(ByteWriter out);

    abstract void decodeBody(ByteReader in);
}
