package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests the running restores and the latest finished ones. */
public final class ListRestoresRequest extends VendorMessage {

    public ListRestoresRequest() {
        super(OperatorApis.LIST_RESTORES);
    }

    @Override
    protected void encode(ByteWriter out) {}

    @Override
    protected void decode(ByteReader in) {}
}
