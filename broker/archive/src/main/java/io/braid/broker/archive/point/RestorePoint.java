package io.braid.broker.archive.point;

import io.braid.broker.operator.BackupResponse;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.SnapshotCodec;
import io.braid.controller.state.TopicFileAccess;
import io.braid.image.ClusterImage;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The object that names all parts of a backup. The backup is complete if and only if this object exists.
 *
 * <p>A pack is one zstd stream, split into parts of at most 8 MiB that are numbered from 0.
 *
 * <pre>
 * Object         Content
 * Shard pack     End LSN int64, file count int32, each file's name (int16 length, UTF-8), length int64 and CRC32C
 *                  int32, and then the files. The indexes of archived objects are omitted
 * Metadata pack  The chunks of a snapshot, each after its length int32, and then the length 0
 * .point         BRRP, version varint = 1, metadata version int16, topic count varint, the metadata's parts, list of
 *                  shards, tagged fields, CRC32C of all earlier bytes
 * </pre>
 *
 * <p>Parts are a list of (size varint, CRC32C int32). A shard is its id varint, its parts (none if its log is empty),
 * catalog bool (if true: epoch varint, id int64), archived bytes varlong, and tagged fields. From
 * {@code metadata.version} 15, tag 0 has the end LSN varlong, and as signed varints the leader epoch of the last entry
 * and the first LSN that recovery found missing, or -1.
 */
public record RestorePoint(PointId id, short metadataVersion, int topics, Pack metadata, List<ShardBackup> shards) {
    private static final int MAGIC = 0x42525250; // BRRP
    private static final int VERSION = 1;
    private static final int MAX_BYTES = 64 << 20;

    /** Stores the metadata, and then completes the backup. */
    public static RestorePoint upload(ObjectStore store, PointId id, ClusterImage image, List<ShardBackup> shards)
            throws IOException {
        Pack metadata = Pack.upload(store, id.metadataPack(), out -> {
            SnapshotCodec.Chunks chunks = new SnapshotCodec.Chunks(image);
            for (int i = 0; i < chunks.known(); i++) {
                byte[] chunk = chunks.get(i);
                out.writeInt(chunk.length);
                out.write(chunk);
            }
            out.writeInt(0);
        });
        RestorePoint point = new RestorePoint(id, image.metadataVersion(), image.topicCount(), metadata, shards);
        store.put(id.pointKey(), ObjectStore.Content.of(point.bytes()));
        return point;
    }

    byte[] bytes() {
        ByteWriter out = new ByteWriter();
        out.writeInt32(MAGIC);
        out.writeVarint(VERSION);
        out.writeInt16(metadataVersion);
        out.writeVarint(topics);
        metadata.write(out);
        out.writeList(shards, ShardBackup::write);
        out.writeNoTaggedFields();
        out.writeInt32(Pack.crc(out.toByteArray(), out.size()));
        return out.toByteArray();
    }

    /** Downloads a corrupt object twice, because a point that seems unreadable is marked as damaged and gets no new pins. */
    public static RestorePoint load(ObjectStore store, PointId id) throws StoreException {
        try {
            return download(store, id);
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.DAMAGED) {
                throw e;
            }
            return download(store, id);
        }
    }

    private static RestorePoint download(ObjectStore store, PointId id) throws StoreException {
        byte[] bytes = store.get(id.pointKey(), MAX_BYTES);
        int length = bytes.length - Integer.BYTES;
        if (length <= Integer.BYTES || ByteBuffer.wrap(bytes).getInt(length) != Pack.crc(bytes, length)) {
            throw Pack.corrupt(id.pointKey());
        }
        ByteReader in = new ByteReader(bytes, 0, length);
        if (in.readInt32() != MAGIC || in.readVarint() != VERSION) {
            throw new StoreException(
                    StoreException.Kind.DAMAGED,
                    "object " + id.pointKey() + " has an unknown format; use the release that wrote it");
        }
        return new RestorePoint(id, in.readInt16(), in.readVarint(), Pack.read(in), in.readList(ShardBackup::read));
    }

    /**
     * Downloads the metadata.
     *
     * @param similar an image with which the result shares its equal topics, to save memory
     * @param files receives the topic files; this method closes it
     */
    public ClusterImage image(ObjectStore store, ClusterImage similar, TopicFileAccess files) throws IOException {
        try (files) {
            return decode(store, similar, Optional.of(files));
        }
    }

    private ClusterImage decode(ObjectStore store, ClusterImage similar, Optional<TopicFileAccess> files)
            throws IOException {
        if (metadataVersion > MetadataVersion.LATEST) {
            throw new IOException("restore point " + id.name() + " has metadata.version " + metadataVersion
                    + ", but this release supports at most " + MetadataVersion.LATEST + "; use a newer release");
        }
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder(similar, files);
        try (DataInputStream in = metadata.open(store, id.metadataPack())) {
            for (int length; (length = in.readInt()) > 0; ) {
                decoder.accept(in.readNBytes(length));
            }
            return decoder.finish().image();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (MalformedException e) {
            throw new IOException(
                    "the metadata of restore point " + id.name() + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Reads every object that a restore needs. */
    public Damage verify(NodeRuntime runtime, ObjectStore store, ClusterImage similar) throws IOException {
        Damage damage = new Damage(runtime, store, id);
        damage.check(id.metadataPack(), () -> decode(store, similar, Optional.empty()));
        for (ShardBackup shard : shards) {
            damage.check(id.shardPack(shard.shardId()), () -> shard.verifyFiles(store, id));
            damage.checkArchive(shard, key -> true);
        }
        return damage;
    }

    /** Like {@link #verify}, but reads only the catalogs, the suspects and the objects with a wrong size. */
    public void check(ObjectStore store, ClusterImage similar, Set<String> suspects, Damage damage) throws IOException {
        Map<String, Long> sizes = ObjectCopy.sizes(store, PointId.dataPrefix(id.clusterId()) + id.name() + "/");
        // The search for lost records reports corrupt metadata under the point's key.
        if (suspects.contains(id.pointKey())
                || suspects.contains(id.metadataPack())
                || !metadata.isListed(id.metadataPack(), sizes)) {
            damage.check(id.metadataPack(), () -> decode(store, similar, Optional.empty()));
        }
        for (ShardBackup shard : shards) {
            String key = id.shardPack(shard.shardId());
            if (suspects.contains(key) || !shard.files().isListed(key, sizes)) {
                damage.check(key, () -> shard.verifyFiles(store, id));
            }
            damage.checkArchive(shard, suspects::contains);
        }
    }

    public BackupResponse.Point summary() {
        long bytes = metadata.storedBytes()
                + shards.stream().mapToLong(ShardBackup::storedBytes).sum();
        return new BackupResponse.Point(id.name(), id.clusterId(), id.timeMs(), topics, bytes);
    }
}
