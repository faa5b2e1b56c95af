package io.braid.broker.peer;

import io.braid.broker.operator.ShardStorage;
import io.braid.broker.operator.StoreChecks;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;

/** A broker's part of the storage status. */
public final class StorageReport extends VendorMessage {
    private String url;
    private List<ShardStorage> replicas;
    private long lastBackupMs;
    private String backupFailure;
    private StoreChecks checks;
    private long heldUntilMs;

    public StorageReport() {
        this("", List.of(), -1, "", StoreChecks.NONE, -1);
    }

    public StorageReport(
            String url,
            List<ShardStorage> replicas,
            long lastBackupMs,
            String backupFailure,
            StoreChecks checks,
            long heldUntilMs) {
        super(ReplicationApis.STORAGE_REPORT);
        this.url = url;
        this.replicas = replicas;
        this.lastBackupMs = lastBackupMs;
        this.backupFailure = backupFailure;
        this.checks = checks;
        this.heldUntilMs = heldUntilMs;
    }

    /** Returns the broker's store, or an empty string. */
    public String url() {
        return url;
    }

    public List<ShardStorage> replicas() {
        return replicas;
    }

    /** Returns the time of the newest restore point that the broker knows, or -1. */
    public long lastBackupMs() {
        return lastBackupMs;
    }

    /** Returns the reason why the broker fails to create or expire restore points, or an empty string. */
    public String backupFailure() {
        return backupFailure;
    }

    public StoreChecks checks() {
        return checks;
    }

    /** Returns the end of the longest hold of a restore point, {@link Long#MAX_VALUE} if it has no end, or -1. */
    public long heldUntilMs() {
        return heldUntilMs;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(url);
        out.writeList(replicas, ShardStorage::write);
        out.writeSigned(lastBackupMs);
        out.writeString(backupFailure);
    }

    @Override
    protected void decode(ByteReader in) {
        url = in.readString();
        replicas = in.readList(ShardStorage::read);
        lastBackupMs = in.readSigned();
        backupFailure = in.readString();
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        checks.write(out);
        out.writeLong(heldUntilMs);
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        checks = StoreChecks.read(in);
        heldUntilMs = in.readLong();
    }
}
