package io.braid.controller;

import static io.braid.controller.Codec.BOOL;
import static io.braid.controller.Codec.INT8;
import static io.braid.controller.Codec.SINT32;
import static io.braid.controller.Codec.STRING;
import static io.braid.controller.Codec.UUID;
import static io.braid.controller.Codec.VARINT;
import static io.braid.controller.Codec.VARLONG;
import static io.braid.controller.Codec.VARSHORT;
import static io.braid.controller.Codec.byId;
import static io.braid.controller.Codec.leading;
import static io.braid.controller.Codec.record;

import io.braid.image.BrokerImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.AclsChanged;
import io.braid.image.MetadataRecord.BrokerCordoned;
import io.braid.image.MetadataRecord.BrokerFenced;
import io.braid.image.MetadataRecord.BrokerRegistered;
import io.braid.image.MetadataRecord.BrokerUnfenced;
import io.braid.image.MetadataRecord.BrokerUnregistered;
import io.braid.image.MetadataRecord.ClusterCreated;
import io.braid.image.MetadataRecord.ConfigsChanged;
import io.braid.image.MetadataRecord.ControllersChanged;
import io.braid.image.MetadataRecord.DelegationTokenChanged;
import io.braid.image.MetadataRecord.DelegationTokenDeleted;
import io.braid.image.MetadataRecord.MetadataVersionRaised;
import io.braid.image.MetadataRecord.MirrorLinkChanged;
import io.braid.image.MetadataRecord.MirrorLinkDeleted;
import io.braid.image.MetadataRecord.PartitionsAdded;
import io.braid.image.MetadataRecord.PoolChanged;
import io.braid.image.MetadataRecord.PoolCreated;
import io.braid.image.MetadataRecord.ProducerIdsAllocated;
import io.braid.image.MetadataRecord.ShardChanged;
import io.braid.image.MetadataRecord.TopicConfigsChanged;
import io.braid.image.MetadataRecord.TopicCreated;
import io.braid.image.MetadataRecord.TopicDeleted;
import io.braid.image.MetadataRecord.TopicMirrorChanged;
import io.braid.image.Placements;
import io.braid.image.PoolClass;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.List;

/** The binary format of records, as described in docs/internals/on-disk-format.md. */
public final class RecordCodec {
    private static final Codec<BrokerImage> BROKER = leading(
            BrokerImage.class,
            VARINT,
            VARLONG,
            UUID,
            STRING,
            UUID.list(),
            FieldCodecs.ENDPOINT.list(),
            STRING.optional(),
            FieldCodecs.FEATURE.list(),
            BOOL);
    private static final Codec<List<Integer>> IDS = VARINT.list();
    private static final Codec<ShardImage> SHARD =
            leading(ShardImage.class, VARINT, IDS, IDS, SINT32, VARINT, VARINT, SINT32);

    /** Includes the replicas that a move is adding and removing. */
    private static final Codec<ShardImage> MOVING_SHARD =
            record(ShardImage.class, VARINT, IDS, IDS, SINT32, VARINT, VARINT, SINT32, IDS, IDS);

    private static final Codec<PoolChanged> POOL_CHANGED_V0 = new Codec<>(
            (out, r) -> {
                out.writeVarint(r.poolId());
                out.writeVarint(r.replicationFactor());
                out.writeBoolean(r.uncleanElection());
            },
            in -> new PoolChanged(in.readVarint(), in.readVarint(), in.readBoolean()));

    // A snapshot can hold millions of topics, so their common fields are encoded without reflection.
    private static final Codec<TopicCreated> TOPIC = new Codec<>(RecordCodec::writeTopic, RecordCodec::readTopic);
    private static final Codec<TopicCreated> MIRRORED_TOPIC = new Codec<>(
            (out, r) -> {
                writeTopic(out, r);
                MirrorCodecs.MIRROR.write(out, r.topic().mirror().orElseThrow());
            },
            in -> new TopicCreated(readTopic(in).topic().withMirror(MirrorCodecs.MIRROR.read(in))));
    private static final Codec<TopicCreated> RELOCATED_TOPIC =
            new Codec<>(RecordCodec::writeRelocatedTopic, RecordCodec::readRelocatedTopic);

    private static final Formats<MetadataRecord> FORMATS = new Formats<MetadataRecord>("record")
            .add(1, ClusterCreated.class, STRING, VARSHORT)
            .add(2, MetadataVersionRaised.class, VARSHORT)
            .add(3, BrokerRegistered.class, BROKER)
            .add(4, BrokerUnfenced.class, VARINT)
            .add(5, BrokerFenced.class, VARINT)
            .add(6, BrokerUnregistered.class, VARINT)
            .add(7, PoolCreated.class, VARINT, byId(PoolClass::id, PoolClass::of), VARINT, BOOL)
            .addVersion(8, ShardChanged.class, r -> !r.shard().moving(), record(ShardChanged.class, SHARD))
            .add(8, ShardChanged.class, MOVING_SHARD)
            .addVersion(
                    9,
                    TopicCreated.class,
                    r -> r.topic().mirror().isEmpty() && r.topic().relocations().isEmpty(),
                    TOPIC)
            .addVersion(9, TopicCreated.class, r -> r.topic().relocations().isEmpty(), MIRRORED_TOPIC)
            .addVersion(9, TopicCreated.class, r -> true, RELOCATED_TOPIC)
            .add(10, TopicDeleted.class, UUID)
            .add(11, PartitionsAdded.class, UUID, VARINT, FieldCodecs.PLACEMENTS)
            .add(12, TopicConfigsChanged.class, UUID, FieldCodecs.CONFIGS)
            .add(13, ConfigsChanged.class, INT8, STRING, FieldCodecs.CONFIGS)
            .add(14, ProducerIdsAllocated.class, VARLONG)
            .addVersion(
                    15, PoolChanged.class, r -> r.wantedReplicationFactor() == r.replicationFactor(), POOL_CHANGED_V0)
            .add(15, PoolChanged.class, VARINT, VARINT, VARINT, BOOL)
            .add(16, ControllersChanged.class, FieldCodecs.CONTROLLER.list())
            .add(17, BrokerCordoned.class, VARINT, BOOL)
            .add(18, AclsChanged.class, FieldCodecs.GRANT)
            .add(19, DelegationTokenChanged.class, FieldCodecs.TOKEN)
            .add(20, DelegationTokenDeleted.class, STRING)
            .add(21, MirrorLinkChanged.class, MirrorCodecs.LINK)
            .add(22, MirrorLinkDeleted.class, UUID)
            .add(23, TopicMirrorChanged.class, UUID, MirrorCodecs.MIRROR)
            .add(24, MetadataRecord.RelocationsChanged.class, UUID, MoveCodecs.RELOCATION.list(), VARINT)
            .add(25, MetadataRecord.PoolRemoved.class, VARINT)
            .add(26, MetadataRecord.MirrorStatesChanged.class, UUID, STRING, MirrorCodecs.STATE)
            .add(27, MetadataRecord.RestoreChanged.class, RestoreCodecs.RESTORE)
            .add(28, MetadataRecord.BrokerDemoted.class, VARINT, BOOL)
            .add(29, MetadataRecord.SchemasChanged.class, SchemaCodecs.RECORD);

    private RecordCodec() {}

    public static void write(ByteWriter out, MetadataRecord record) {
        FORMATS.write(out, record);
    }

    /**
     * Reads a record.
     *
     * @throws MalformedException if the bytes are not a record, or come from a newer release
     *     ({@link UnknownFormatException})
     */
    public static MetadataRecord read(ByteReader in) {
        return FORMATS.read(in);
    }

    /** Writes the count, then the records. */
    public static void writeAll(ByteWriter out, List<MetadataRecord> records) {
        out.writeList(records, RecordCodec::write);
    }

    public static List<MetadataRecord> readAll(ByteReader in) {
        return in.readList(RecordCodec::read);
    }

    private static void writeTopic(ByteWriter out, TopicCreated record) {
        TopicImage topic = record.topic();
        out.writeLong(topic.idMsb());
        out.writeLong(topic.idLsb());
        out.writeString(topic.name());
        out.writeVarint(topic.partitionCount());
        out.writeBoolean(topic.internal());
        FieldCodecs.PLACEMENTS.write(out, topic.placements());
        FieldCodecs.CONFIGS.write(out, topic.configs());
    }

    private static void writeRelocatedTopic(ByteWriter out, TopicCreated record) {
        writeTopic(out, record);
        out.writeBoolean(record.topic().mirror().isPresent());
        record.topic().mirror().ifPresent(mirror -> MirrorCodecs.MIRROR.write(out, mirror));
        MoveCodecs.writeRelocations(out, record.topic().relocations());
    }

    private static TopicCreated readRelocatedTopic(ByteReader in) {
        return new TopicCreated(readTopic(in)
                .topic()
                .withMirror(in.readBoolean() ? MirrorCodecs.MIRROR.read(in) : null)
                .withRelocations(MoveCodecs.readRelocations(in)));
    }

    private static TopicCreated readTopic(ByteReader in) {
        return new TopicCreated(new TopicImage(
                in.readUuid(),
                in.readString(),
                in.readVarint(),
                in.readBoolean(),
                Placements.of(FieldCodecs.PLACEMENTS.read(in)),
                FieldCodecs.CONFIGS.read(in)));
    }
}
