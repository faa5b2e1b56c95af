package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** The response of DescribeStorage or UploadShards. */
public final class StorageResponse extends OperatorResponse {
    private StorageStatus status = StorageStatus.DISABLED;
    private Optional<StoreChecks> checks = Optional.empty();

    public StorageResponse(short apiKey, StorageStatus status) {
        super(apiKey);
        this.status = status;
    }

    public StorageResponse(short apiKey, StorageStatus status, StoreChecks checks) {
        this(apiKey, status);
        this.checks = Optional.of(checks);
    }

    public StorageResponse(short apiKey, Errors error, String message) {
        super(apiKey, error, message);
    }

    public StorageStatus status() {
        return status;
    }

    /** Returns empty if the broker has no store, or its release does not check the store. */
    public Optional<StoreChecks> checks() {
        return checks;
    }

    @Override
    void encodeBody(ByteWriter out) {
        status.write(out);
    }

    @Override
    void decodeBody(ByteReader in) {
        status = StorageStatus.read(in);
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        checks.ifPresent(found -> found.write(out));
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        checks = Optional.of(StoreChecks.read(in));
    }
}
