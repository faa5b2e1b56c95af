package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.Locale;

/** The request of DescribeStorage or UploadShards. */
public final class StorageRequest extends VendorMessage {
    private StorageAction action;

    public StorageRequest(short apiKey) {
        this(apiKey == OperatorApis.UPLOAD_SHARDS ? StorageAction.UPLOAD : StorageAction.NONE);
    }

    public StorageRequest(StorageAction action) {
        super(action.api());
        this.action = action;
    }

    public StorageAction action() {
        return action;
    }

    @Override
    protected void encode(ByteWriter out) {}

    @Override
    protected void decode(ByteReader in) {}

    @Override
    protected void encodeExtension(ByteWriter out) {
        action.writeExtension(out);
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        StorageAction requested = StorageAction.read(in);
        action = requested.api() == apiKey() ? requested : StorageAction.UNKNOWN;
    }

    @Override
    public String summary() {
        return action().name().toLowerCase(Locale.ROOT);
    }
}
