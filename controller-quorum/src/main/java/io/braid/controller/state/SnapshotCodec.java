package io.braid.controller.state;

import io.braid.controller.ResultCodec;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterDisks;
import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.ImageBuilder;
import io.braid.image.MetadataCodecs;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.AclsChanged;
import io.braid.image.MetadataRecord.BrokerCordoned;
import io.braid.image.MetadataRecord.BrokerRegistered;
import io.braid.image.MetadataRecord.ClusterCreated;
import io.braid.image.MetadataRecord.ConfigsChanged;
import io.braid.image.MetadataRecord.ControllersChanged;
import io.braid.image.MetadataRecord.DelegationTokenChanged;
import io.braid.image.MetadataRecord.PoolChanged;
import io.braid.image.MetadataRecord.PoolCreated;
import io.braid.image.MetadataRecord.ProducerIdsAllocated;
import io.braid.image.MetadataRecord.ShardChanged;
import io.braid.image.MetadataRecord.TopicCreated;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.UnknownFormatException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Encodes a snapshot as a sequence of chunks: a header, the records and topic files that build the image, the retained
 * command results, and a trailer with the record count. The layer that stores or sends the chunks frames and verifies
 * them.
 *
 * <p>The concatenated chunks contain parts, each starting with its kind:
 *
 * <pre>
 * Kind  Part                       Content
 * 0     Header (first)             Format version varint (0; 1 with topic files, from level 15), metadata version
 *                                    (Raft index) varlong, tagged fields
 * 1     Record                     A record. Together, the records build the image from scratch
 * 2     Client                     Client uuid, answered-below sequence varlong, index of its last command varlong,
 *                                    list of (sequence varlong, result), tagged fields
 * 3     End (last)                 Number of records varlong, tagged fields
 * 4     Topic file                 Name string, size varint, words of its bitmap varint, total length of its live
 *                                    names varlong, tagged fields
 * 5     Next shape of that file    Live topics varint, a TopicCreated record whose id and name are ignored
 * 6     Removed rows of that file  Word index varint, long. Bit b of word w is row 64 w + b; omitted words are 0
 * 7     Piece of a file            Name string, offset varint, bytes: 256 KiB or the rest. Only for brokers and
 *                                    restore points; one per chunk
 * </pre>
 */
public final class SnapshotCodec {
    private static final int FORMAT_VERSION = 0;
    private static final int FORMAT_WITH_FILES = 1;
    private static final int CHUNK_BYTES = 256 << 10;

    private static final byte HEADER = 0;
    private static final byte RECORD = 1;
    private static final byte CLIENT = 2;
    private static final byte END = 3;

    private SnapshotCodec() {}

    /** Encodes the entire state, including the contents of its topic files. */
    public static void encode(MetadataState state, Consumer<byte[]> chunks) {
        encodeWith(TopicFileParts.pieces(state.image()), state, chunks);
    }

    /** Encodes only an image, for a broker. */
    public static void encode(ClusterImage image, Consumer<byte[]> chunks) {
        encode(MetadataState.EMPTY.withImage(image), chunks);
    }

    /** Encodes a state whose topic files the caller stores separately. */
    public static void encodeWithoutFiles(MetadataState state, Consumer<byte[]> chunks) {
        encodeWith(List.of(), state, chunks);
    }

    private static void encodeWith(List<TopicFileParts.Piece> pieces, MetadataState state, Consumer<byte[]> chunks) {
        Encoder encoder = new Encoder(chunks, 0);
        encoder.head(state.image());
        for (TopicFileParts.Piece piece : pieces) {
            encoder.flush();
            chunks.accept(piece.encode());
        }
        state.image().heapTopics().forEach(topic -> encoder.record(new TopicCreated(topic)));
        state.requests().forEach(encoder::client);
        encoder.end();
    }

    /**
     * The chunks of an image's snapshot. Topics are encoded on demand, so a snapshot of any number of topics needs little
     * heap. Thread-safe.
     */
    public static final class Chunks {
        /** The chunks before the first file or topic. */
        private final List<byte[]> head = new ArrayList<>();

        private final long headRecords;
        private final List<TopicFileParts.Piece> pieces;
        private final List<TopicImage> topics;

        /** The index of the first topic of each further chunk, up to the one after the latest encoded chunk. */
        private final List<Integer> starts = new ArrayList<>(List.of(0));

        public Chunks(ClusterImage image) {
            Encoder encoder = new Encoder(head::add, 0);
            encoder.head(image);
            encoder.flush();
            headRecords = encoder.records;
            pieces = TopicFileParts.pieces(image);
            topics = image.heapTopics();
        }

        /** Returns the number of chunks known so far. It grows when the last known chunk is read and is not the final one. */
        public synchronized int known() {
            return head.size() + pieces.size() + starts.size();
        }

        /** Returns a chunk, given an index below {@link #known}. */
        public synchronized byte[] get(int index) {
            if (index < head.size()) {
                return head.get(index);
            }
            if (index < head.size() + pieces.size()) {
                return pieces.get(index - head.size()).encode();
            }
            int next = starts.get(index - head.size() - pieces.size());
            List<byte[]> chunk = new ArrayList<>(1);
            Encoder encoder = new Encoder(chunk::add, headRecords + next);
            for (Iterator<TopicImage> each = topics.subList(next, topics.size()).iterator();
                    chunk.isEmpty() && each.hasNext();
                    next++) {
                encoder.record(new TopicCreated(each.next()));
            }
            if (chunk.isEmpty()) {
                encoder.end();
            } else if (index == known() - 1) {
                starts.add(next);
            }
            return chunk.get(0);
        }
    }

    private static final class Encoder {
        private final Consumer<byte[]> chunks;
        private final ByteWriter out = new ByteWriter(CHUNK_BYTES + 4096);
        private long records;

        Encoder(Consumer<byte[]> chunks, long recordsBefore) {
            this.chunks = chunks;
            this.records = recordsBefore;
        }

        /** Encodes the header, and the image without its heap topics and the contents of its files. */
        void head(ClusterImage image) {
            out.writeByte(HEADER);
            out.writeVarint(image.hasTopicFiles() ? FORMAT_WITH_FILES : FORMAT_VERSION);
            out.writeVarlong(image.version());
            out.writeNoTaggedFields();
            if (!image.clusterId().isEmpty()) {
                record(new ClusterCreated(image.clusterId(), image.metadataVersion()));
            }
            image.brokers().forEach(broker -> record(new BrokerRegistered(broker)));
            image.brokers().stream()
                    .filter(BrokerImage::cordoned)
                    .forEach(broker -> record(new BrokerCordoned(broker.id(), true)));
            image.brokers().stream()
                    .filter(BrokerImage::demoted)
                    .forEach(broker -> record(new MetadataRecord.BrokerDemoted(broker.id(), true)));
            image.pools()
                    .forEach(pool -> record(
                            new PoolCreated(pool.id(), pool.poolClass(), pool.replicationFactor(), pool.rackAware())));
            image.pools().stream()
                    .filter(pool -> pool.uncleanElection() || pool.wantedReplicationFactor() > pool.replicationFactor())
                    .forEach(pool -> record(PoolChanged.of(pool)));
            if (image.wasRemoved(ShardImage.id(image.nextPoolId() - 1, 0))) {
                record(new MetadataRecord.PoolRemoved(image.nextPoolId() - 1));
            }
            if (!image.controllers().isEmpty()) {
                record(new ControllersChanged(image.controllers()));
            }
            image.shards().forEach(shard -> record(new ShardChanged(shard)));
            image.shardHistories().forEach(history -> record(new MetadataRecord.ShardHistoryChanged(history)));
            if (!image.disks().equals(ClusterDisks.NONE)) {
                record(new MetadataRecord.DisksChanged(image.disks()));
            }
            record(new ProducerIdsAllocated(image.nextProducerId()));
            image.forEachConfig(config -> record(new ConfigsChanged(config.type(), config.name(), config.configs())));
            image.acls().forEachGrant(grant -> record(new AclsChanged(grant)));
            image.delegationTokens().forEach(token -> record(new DelegationTokenChanged(token)));
            image.mirrorLinks().forEach(link -> record(new MetadataRecord.MirrorLinkChanged(link)));
            image.restores().all().forEach(restore -> record(new MetadataRecord.RestoreChanged(restore)));
            for (Erasure erasure : image.erasures().all()) {
                record(new MetadataRecord.ErasureChanged(erasure));
                image.erasures()
                        .extent(erasure.id())
                        .ifPresent(extent -> record(new MetadataRecord.ErasureMeasured(extent)));
            }
            if (!image.erasures().standbys().isEmpty()) {
                record(new MetadataRecord.StandbysChanged(image.erasures().standbys()));
            }
            image.schemas().forEachRecord(change -> record(new MetadataRecord.SchemasChanged(change)));
            image.storedTopics().forEach(stored -> TopicFileParts.describe(stored, out, this::flushIfFull));
        }

        void end() {
            out.writeByte(END);
            out.writeVarlong(records);
            out.writeNoTaggedFields();
            flush();
        }

        private void record(MetadataRecord record) {
            out.writeByte(RECORD);
            MetadataCodecs.writeMetadataRecord(out, record);
            records++;
            flushIfFull();
        }

        private void client(RequestTable.Client client) {
            out.writeByte(CLIENT);
            out.writeUuid(client.id());
            out.writeVarlong(client.acknowledgedBelow());
            out.writeVarlong(client.lastIndex());
            out.writeList(client.results(), (to, response) -> {
                to.writeVarlong(response.sequence());
                ResultCodec.write(to, response.result());
            });
            out.writeNoTaggedFields();
            flushIfFull();
        }

        private void flushIfFull() {
            if (out.size() >= CHUNK_BYTES) {
                flush();
            }
        }

        private void flush() {
            if (out.size() > 0) {
                chunks.accept(out.toByteArray());
                out.clear();
            }
        }
    }

    /** Rebuilds a state from the chunks of a snapshot, which must arrive in order. Owned by one thread. */
    public static final class Decoder {
        private final ClusterImage replaced;
        private final TopicFileParts files;
        private ImageBuilder image;
        private RequestTable requests = RequestTable.EMPTY;
        private boolean began;
        private boolean ended;
        private long version;
        private long records;

        public Decoder() {
            this(ClusterImage.EMPTY);
        }

        /** Creates a decoder that keeps topic files on the heap. */
        public Decoder(ClusterImage replaced) {
            this(replaced.hasTopicFiles() ? ClusterImage.EMPTY : replaced, Optional.of(new HeapTopicFiles()));
        }

        /**
         * Creates a decoder whose result shares unchanged topics or files with the image that the snapshot replaces.
         *
         * @param files must use the cache of the replaced image; empty to omit the topics in files, for a caller that
         *     only checks the snapshot
         */
        public Decoder(ClusterImage replaced, Optional<TopicFileAccess> files) {
            this.replaced = replaced;
            this.files = new TopicFileParts(replaced, files);
        }

        /** Returns the number of following chunks that the caller may omit, because the decoder has their file. */
        public int skipUnneeded() {
            return files.takeUnneededPieces();
        }

        /**
         * Decodes the next chunk.
         *
         * @throws MalformedException if it is not a snapshot chunk, or comes from a newer release
         * @throws java.io.UncheckedIOException if a topic file cannot be stored
         */
        public void accept(byte[] chunk) {
            ByteReader in = new ByteReader(chunk);
            while (in.remaining() > 0) {
                byte kind = in.readByte();
                if (began == (kind == HEADER) || ended) {
                    throw new MalformedException("a snapshot's chunks are out of order");
                }
                switch (kind) {
                    case HEADER -> header(in);
                    case RECORD -> record(in);
                    case CLIENT -> client(in);
                    case END -> end(in);
                    case TopicFileParts.FILE -> files.readFile(in);
                    case TopicFileParts.SHAPE -> files.readShape(in);
                    case TopicFileParts.REMOVED -> files.readRemoved(in);
                    case TopicFileParts.PIECE -> files.readPiece(in);
                    default -> throw new UnknownFormatException("snapshot section", kind, FORMAT_VERSION);
                }
            }
        }

        /** Returns the state. Call it after the last chunk. */
        public MetadataState finish() {
            if (!ended) {
                throw new MalformedException("the snapshot is truncated");
            }
            try {
                files.addTo(image);
                return new MetadataState(image.build(version), requests);
            } catch (IllegalStateException e) {
                throw inconsistent(e);
            }
        }

        private static MalformedException inconsistent(IllegalStateException cause) {
            return new MalformedException("the snapshot is inconsistent: " + cause.getMessage(), cause);
        }

        private void header(ByteReader in) {
            int format = in.readVarint();
            if (format != FORMAT_VERSION && format != FORMAT_WITH_FILES) {
                throw new UnknownFormatException("snapshot", 0, format);
            }
            image = (format == FORMAT_WITH_FILES ? ClusterImage.EMPTY : replaced).rebuild();
            version = in.readVarlong();
            in.skipTaggedFields();
            began = true;
        }

        private void record(ByteReader in) {
            MetadataRecord record = MetadataCodecs.readMetadataRecord(in);
            try {
                record.applyTo(image);
            } catch (IllegalStateException e) {
                throw inconsistent(e);
            }
            records++;
        }

        private void client(ByteReader in) {
            requests = requests.with(new RequestTable.Client(
                    in.readUuid(),
                    in.readVarlong(),
                    in.readVarlong(),
                    in.readList(from -> new RequestTable.StoredResult(from.readVarlong(), ResultCodec.read(from)))));
            in.skipTaggedFields();
        }

        private void end(ByteReader in) {
            long expected = in.readVarlong();
            in.skipTaggedFields();
            if (expected != records) {
                throw new MalformedException(
                        "the snapshot has " + records + " records, but " + expected + " were expected");
            }
            ended = true;
        }
    }
}
