package io.braid.protocol.watch;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;

/**
 * A long poll for the metadata changes that affect a set of topics after a given version. A broker keeps one watch
 * pending per connection; a new watch completes the previous one immediately.
 */
public final class MetadataWatchRequest extends VendorMessage {
    /** The version for a client without metadata, which gets a full response immediately. */
    public static final long FROM_NOTHING = -1;

    private long afterVersion;
    private int maxWaitMs;
    private List<String> known = List.of();
    private List<String> added = List.of();

    public MetadataWatchRequest() {
        super(WatchApi.KEY);
    }

    /**
     * Creates a request.
     *
     * @param afterVersion the version of the client's metadata for {@code known}
     * @param maxWaitMs the maximum wait, or 0 to respond immediately
     * @param known the topics whose state or absence the client knows as of {@code afterVersion}
     * @param added the topics whose full state is returned immediately
     */
    public MetadataWatchRequest(long afterVersion, int maxWaitMs, List<String> known, List<String> added) {
        this();
        this.afterVersion = afterVersion;
        this.maxWaitMs = maxWaitMs;
        this.known = List.copyOf(known);
        this.added = List.copyOf(added);
    }

    public long afterVersion() {
        return afterVersion;
    }

    public int maxWaitMs() {
        return maxWaitMs;
    }

    public List<String> known() {
        return known;
    }

    public List<String> added() {
        return added;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeLong(afterVersion);
        out.writeInt32(maxWaitMs);
        out.writeList(known, ByteWriter::writeString);
        out.writeList(added, ByteWriter::writeString);
    }

    @Override
    protected void decode(ByteReader in) {
        afterVersion = in.readLong();
        maxWaitMs = in.readInt32();
        known = in.readList(ByteReader::readString);
        added = in.readList(ByteReader::readString);
    }
}
