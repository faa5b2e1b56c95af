package io.braid.quorum.store;

import io.braid.controller.state.MetadataState;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.protocol.message.MalformedException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Reads and writes snapshot files: the magic {@code BRMS}, then the chunks of {@link SnapshotCodec}, each preceded by
 * its length and CRC-32C, 4 bytes each. The topic files of a snapshot are in the same directory. Methods block.
 */
public final class SnapshotFiles {
    private static final int MAGIC = 0x42524D53;
    private static final int MAX_CHUNK_BYTES = 64 << 20;

    private SnapshotFiles() {}

    /** Writes and fsyncs the file and its missing topic files, and returns the size of the former in bytes. */
    public static long write(MetadataState state, Path file, TopicStore topics) throws IOException {
        new TopicDirectory(topics, file.getParent()).persist(state.image());
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            PacedOutput out = new PacedOutput(channel, () -> true);
            out.write(ByteBuffer.allocate(4).putInt(0, MAGIC));
            SnapshotCodec.encodeWithoutFiles(state, chunk -> writeChunk(out, chunk));
            channel.force(true);
            return channel.size();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Reads a file that {@link #write} wrote. The result shares unchanged topics with the image that it replaces.
     *
     * @throws IOException if the file is corrupt, truncated, or from a newer release
     */
    public static MetadataState read(Path file, ClusterImage replaced, TopicStore topics) throws IOException {
        SnapshotCodec.Decoder decoder =
                new SnapshotCodec.Decoder(replaced, Optional.of(new TopicDirectory(topics, file.getParent())));
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 20))) {
            if (in.readInt() != MAGIC) {
                throw new IOException("not a metadata snapshot: " + file);
            }
            byte[] header = new byte[8];
            for (int had; (had = in.readNBytes(header, 0, 8)) > 0; ) {
                if (had < 8) {
                    throw new EOFException();
                }
                decoder.accept(readChunk(in, ByteBuffer.wrap(header), file));
            }
            return decoder.finish();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (MalformedException | EOFException e) {
            throw new IOException("metadata snapshot " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static byte[] readChunk(DataInputStream in, ByteBuffer header, Path file) throws IOException {
        int length = header.getInt();
        int crc = header.getInt();
        if (length < 0 || length > MAX_CHUNK_BYTES) {
            throw new IOException("metadata snapshot " + file + " is corrupt: invalid chunk length " + length);
        }
        byte[] chunk = in.readNBytes(length);
        if (chunk.length < length) {
            throw new EOFException("the file ends within a chunk");
        }
        if (crc(chunk) != crc) {
            throw new IOException("metadata snapshot " + file + " is corrupt: CRC mismatch in a chunk");
        }
        return chunk;
    }

    private static void writeChunk(PacedOutput out, byte[] chunk) {
        ByteBuffer framed = ByteBuffer.allocate(8 + chunk.length)
                .putInt(chunk.length)
                .putInt(crc(chunk))
                .put(chunk)
                .flip();
        try {
            out.write(framed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int crc(byte[] chunk) {
        CRC32C crc = new CRC32C();
        crc.update(chunk);
        return (int) crc.getValue();
    }
}
