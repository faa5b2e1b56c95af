package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import org.apache.kafka.common.protocol.Errors;

/** The response of DescribeStorage or UploadShards. */
public final class StorageResponse extends OperatorResponse {
    private StorageStatus status = StorageStatus.DISABLED;

    public StorageResponse(short apiKey, StorageStatus status) {
        super(apiKey);
        this.status = status;
    }

    public StorageResponse(short apiKey, Errors error, String message) {
        super(apiKey, error, message);
    }

    public StorageStatus status() {
        return status;
    }

    @Override
    void encodeBody(ByteWriter out) {
        status.write(out);
    }

    @Override
    void decodeBody(ByteReader in) {
        status = StorageStatus.read(in);
    }
}
