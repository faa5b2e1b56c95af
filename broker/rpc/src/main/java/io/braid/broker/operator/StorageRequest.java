package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** The request of DescribeStorage or UploadShards, which has no fields. */
public final class StorageRequest extends VendorMessage {
    public StorageRequest(short apiKey) {
        super(apiKey);
    }

    @Override
    protected void encode(ByteWriter out) {}

    @Override
    protected void decode(ByteReader in) {}
}
