package io.braid.quorum.message;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** A long poll for the metadata changes after a version. Any controller can serve it, and brokers serve snapshots. */
public final class FetchMetadataRequest extends VendorMessage {
    private int brokerId;
    private long afterVersion;
    private int maxWaitMs;
    private int maxBytes;
    private long snapshotVersion = -1;
    private int snapshotChunk;
    private String peerListener = "";
    private boolean acceptsReferral;

    public FetchMetadataRequest() {
        super(VendorApis.FETCH_METADATA);
    }

    /** Creates a request. {@code afterVersion} is the version of the broker's metadata image. */
    public FetchMetadataRequest(int brokerId, long afterVersion, int maxWaitMs, int maxBytes) {
        this();
        this.brokerId = brokerId;
        this.afterVersion = afterVersion;
        this.maxWaitMs = maxWaitMs;
        this.maxBytes = maxBytes;
    }

    /** Returns a request that continues a snapshot at the given chunk. */
    public FetchMetadataRequest continuing(long version, int chunk) {
        FetchMetadataRequest next = new FetchMetadataRequest(brokerId, afterVersion, maxWaitMs, maxBytes);
        next.snapshotVersion = version;
        next.snapshotChunk = chunk;
        return next;
    }

    /** Offers the sender as a source of snapshots at one of its registered endpoints, unless the name is empty. */
    public FetchMetadataRequest withPeers(String listener, boolean referral) {
        FetchMetadataRequest next = continuing(snapshotVersion, snapshotChunk);
        next.peerListener = listener;
        next.acceptsReferral = referral && !listener.isEmpty();
        return next;
    }

    public int brokerId() {
        return brokerId;
    }

    public String peerListener() {
        return peerListener;
    }

    /** Returns whether a controller may respond with a {@link SnapshotReferral}, or make the sender wait for one. */
    public boolean acceptsReferral() {
        return acceptsReferral;
    }

    public long afterVersion() {
        return afterVersion;
    }

    public int maxWaitMs() {
        return maxWaitMs;
    }

    public int maxBytes() {
        return maxBytes;
    }

    /** Returns the version of the snapshot being fetched, or -1. */
    public long snapshotVersion() {
        return snapshotVersion;
    }

    /** Returns the index of the first requested chunk. */
    public int snapshotChunk() {
        return snapshotChunk;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeVarint(brokerId);
        out.writeVarlong(afterVersion);
        out.writeVarint(maxWaitMs);
        out.writeVarint(maxBytes);
        out.writeSigned(snapshotVersion);
        out.writeVarint(snapshotChunk);
    }

    @Override
    protected void decode(ByteReader in) {
        brokerId = in.readVarint();
        afterVersion = in.readVarlong();
        maxWaitMs = in.readVarint();
        maxBytes = in.readVarint();
        snapshotVersion = in.readSigned();
        snapshotChunk = in.readVarint();
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        if (!peerListener.isEmpty()) {
            out.writeString(peerListener);
            out.writeBoolean(acceptsReferral);
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        peerListener = in.readString();
        acceptsReferral = in.readBoolean();
    }
}
