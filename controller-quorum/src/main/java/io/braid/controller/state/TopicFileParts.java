package io.braid.controller.state;

import io.braid.image.ClusterImage;
import io.braid.image.ImageBuilder;
import io.braid.image.MetadataCodecs;
import io.braid.image.MetadataRecord;
import io.braid.image.StoredTopics;
import io.braid.image.TopicFile;
import io.braid.image.TopicImage;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The parts of a snapshot that describe or contain topic files. An instance decodes those of one snapshot. */
final class TopicFileParts {
    static final byte FILE = 4;
    static final byte SHAPE = 5;
    static final byte REMOVED = 6;
    static final byte PIECE = 7;

    private static final int PIECE_BYTES = 256 << 10;

    /** A name becomes a path on the receiver. */
    private static final Pattern NAME = Pattern.compile("topics-[0-9a-f]{1,32}");

    /** A piece of a file, which is a chunk by itself. */
    record Piece(TopicFile file, int offset) {
        byte[] encode() {
            ByteBuffer contents = file.contents();
            byte[] bytes = new byte[Math.min(PIECE_BYTES, contents.limit() - offset)];
            contents.get(offset, bytes);
            if (offset + bytes.length == contents.limit()) {
                file.verify(); // last, when the pages are cached
            }
            ByteWriter out = new ByteWriter(bytes.length + 64);
            out.writeByte(PIECE);
            out.writeString(file.name());
            out.writeVarint(offset);
            out.writeBytes(bytes);
            return out.toByteArray();
        }
    }

    private static final class Described {
        final List<TopicImage> shapes = new ArrayList<>();
        final IntStream.Builder counts = IntStream.builder();
        int size;
        long nameBytes;
        long[] removed;
        int received;
    }

    private final Map<String, Described> described = new LinkedHashMap<>();
    private final Map<String, TopicFile> present = new HashMap<>();
    private final Optional<TopicFileAccess> access;
    private Described last;
    private int unneededPieces;

    /** @param access empty to omit the topics in files */
    TopicFileParts(ClusterImage replaced, Optional<TopicFileAccess> access) {
        this.access = access;
        replaced.storedTopics().forEach(stored -> present.put(stored.file().name(), stored.file()));
    }

    /** Writes the parts that describe a file, and runs {@code afterPart} wherever a chunk may end. */
    static void describe(StoredTopics stored, ByteWriter out, Runnable afterPart) {
        long[] removed = stored.removed();
        int[] counts = stored.counts();
        List<TopicImage> shapes = stored.shapes();
        out.writeByte(FILE);
        out.writeString(stored.file().name());
        out.writeVarint(stored.file().contents().limit());
        out.writeVarint(removed.length);
        out.writeVarlong(stored.nameBytes());
        out.writeNoTaggedFields();
        for (int i = 0; i < counts.length; i++) {
            out.writeByte(SHAPE);
            out.writeVarint(counts[i]);
            MetadataCodecs.writeMetadataRecord(out, new MetadataRecord.TopicCreated(shapes.get(i)));
            afterPart.run();
        }
        for (int i = 0; i < removed.length; i++) {
            if (removed[i] != 0) {
                out.writeByte(REMOVED);
                out.writeVarint(i);
                out.writeLong(removed[i]);
                afterPart.run();
            }
        }
    }

    static List<Piece> pieces(ClusterImage image) {
        List<Piece> pieces = new ArrayList<>();
        for (StoredTopics stored : image.storedTopics()) {
            for (long offset = 0; offset < stored.file().contents().limit(); offset += PIECE_BYTES) {
                pieces.add(new Piece(stored.file(), (int) offset));
            }
        }
        return pieces;
    }

    void readFile(ByteReader in) {
        String name = in.readString();
        last = new Described();
        require(NAME.matcher(name).matches() && described.put(name, last) == null, "name");
        last.size = in.readVarint();
        int words = in.readVarint();
        require(words <= last.size / Long.SIZE, "bitmap");
        last.removed = new long[words];
        last.nameBytes = in.readVarlong();
        in.skipTaggedFields();
    }

    void readShape(ByteReader in) {
        int count = in.readVarint();
        MetadataRecord shape = MetadataCodecs.readMetadataRecord(in);
        require(last != null && shape instanceof MetadataRecord.TopicCreated, "shape");
        last.counts.add(count);
        last.shapes.add(((MetadataRecord.TopicCreated) shape).topic());
    }

    void readRemoved(ByteReader in) {
        int word = in.readVarint();
        require(last != null && word < last.removed.length, "bitmap");
        last.removed[word] = in.readLong();
    }

    void readPiece(ByteReader in) {
        String name = in.readString();
        int offset = in.readVarint();
        byte[] piece = in.readBytes();
        Described file = described.get(name);
        require(file != null && piece.length == Math.min(PIECE_BYTES, file.size - offset), "piece");
        if (access.isEmpty() || present.containsKey(name)) {
            unneededPieces = (file.size - offset - 1) / PIECE_BYTES;
            return;
        }
        require(offset == file.received, "piece");
        file.received += piece.length;
        try {
            access.get().receive(name, file.size, offset, piece).ifPresent(complete -> present.put(name, complete));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the number of pieces after the latest one that belong to a file which is already present. */
    int takeUnneededPieces() {
        int pieces = unneededPieces;
        unneededPieces = 0;
        return pieces;
    }

    void addTo(ImageBuilder image) {
        access.ifPresent(files -> described.forEach((name, file) -> {
            try {
                TopicFile opened = present.containsKey(name) ? present.get(name) : files.open(name);
                require(opened.contents().limit() == file.size, "size");
                image.addStored(StoredTopics.of(
                        opened, file.shapes, file.counts.build().toArray(), file.removed, file.nameBytes));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }));
    }

    private static void require(boolean valid, String field) {
        if (!valid) {
            throw new MalformedException("a topic file of the snapshot has an invalid " + field);
        }
    }
}
