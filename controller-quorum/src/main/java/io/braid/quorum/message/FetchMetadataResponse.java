package io.braid.quorum.message;

import io.braid.image.ClusterImage;
import io.braid.log.archive.Leader;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.protocol.Errors;

/**
 * The metadata changes after a version: batches of records, each with its resulting version, or part of a snapshot if
 * the requested version is too old. Within one process, the response holds the controller's image object instead. An
 * image is never written to a socket.
 */
public final class FetchMetadataResponse extends VendorResponse {
    private long snapshotVersion = -1;
    private int firstChunk;
    private boolean lastChunk;
    private List<byte[]> chunks = List.of();
    private List<byte[]> batches = List.of();
    private Optional<SnapshotReferral> referral = Optional.empty();
    private long checksum = -1;
    private final Optional<ClusterImage> image;

    public FetchMetadataResponse() {
        super(VendorApis.FETCH_METADATA);
        image = Optional.empty();
    }

    private FetchMetadataResponse(Errors error, String message, Leader leader, Optional<ClusterImage> image) {
        super(VendorApis.FETCH_METADATA, error, message, leader);
        this.image = image;
    }

    public static FetchMetadataResponse failed(Errors error, String message, Leader leader) {
        return new FetchMetadataResponse(error, message, leader, Optional.empty());
    }

    /**
     * Creates a response with records.
     *
     * @param batches encoded by {@link RecordBatch}; empty if the poll timed out
     */
    public static FetchMetadataResponse of(List<byte[]> batches, Leader leader) {
        FetchMetadataResponse response = new FetchMetadataResponse(Errors.NONE, "", leader, Optional.empty());
        response.batches = batches;
        return response;
    }

    public static FetchMetadataResponse of(ClusterImage image, Leader leader) {
        return new FetchMetadataResponse(Errors.NONE, "", leader, Optional.of(image));
    }

    /**
     * Creates a response with part of a snapshot.
     *
     * @param firstChunk the index of the first of these chunks; 0 if the broker must start over
     */
    public static FetchMetadataResponse snapshot(
            long version, int firstChunk, List<byte[]> chunks, boolean last, Leader leader) {
        FetchMetadataResponse response = new FetchMetadataResponse(Errors.NONE, "", leader, Optional.empty());
        response.snapshotVersion = version;
        response.firstChunk = firstChunk;
        response.chunks = chunks;
        response.lastChunk = last;
        return response;
    }

    public static FetchMetadataResponse of(SnapshotReferral referral, Leader leader) {
        FetchMetadataResponse response = of(List.of(), leader);
        response.referral = Optional.of(referral);
        return response;
    }

    public Optional<SnapshotReferral> referral() {
        return referral;
    }

    /** Adds the CRC32C of the chunks, and returns this response. */
    public FetchMetadataResponse withChecksum() {
        checksum = crc();
        return this;
    }

    public boolean hasValidChecksum() {
        return checksum == crc();
    }

    private long crc() {
        CRC32C crc = new CRC32C();
        chunks.forEach(crc::update);
        return crc.getValue();
    }

    /** Returns the version of the snapshot, or -1 if the response has no chunks. */
    public long snapshotVersion() {
        return snapshotVersion;
    }

    public int firstChunk() {
        return firstChunk;
    }

    public boolean lastChunk() {
        return lastChunk;
    }

    public List<byte[]> chunks() {
        return chunks;
    }

    public List<byte[]> batches() {
        return batches;
    }

    /** Returns the image, which is present only within one process. */
    public Optional<ClusterImage> image() {
        return image;
    }

    @Override
    protected void encodeBody(ByteWriter out) {
        out.writeSigned(snapshotVersion);
        out.writeVarint(firstChunk);
        out.writeBoolean(lastChunk);
        out.writeList(chunks, ByteWriter::writeBytes);
        out.writeList(batches, ByteWriter::writeBytes);
    }

    @Override
    protected void decodeBody(ByteReader in) {
        snapshotVersion = in.readSigned();
        firstChunk = in.readVarint();
        lastChunk = in.readBoolean();
        chunks = in.readList(ByteReader::readBytes);
        batches = in.readList(ByteReader::readBytes);
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        if (checksum >= 0 || referral.isPresent()) {
            out.writeSigned(checksum);
            out.writeOptional(referral, SessionCodecs::writeSnapshotReferral);
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        checksum = in.readSigned();
        referral = in.readOptional(SessionCodecs::readSnapshotReferral);
    }
}
