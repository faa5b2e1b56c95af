package io.braid.controller;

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
import io.braid.image.MirrorState;
import io.braid.image.Placements;
import io.braid.image.PoolClass;
import io.braid.image.TopicImage;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.List;

/** The binary format of records, as described in docs/internals/on-disk-format.md. */
public final class RecordCodec {
    private static final Formats<MetadataRecord> FORMATS = new Formats<MetadataRecord>("record")
            .add(
                    1,
                    ClusterCreated.class,
                    (out, r) -> {
                        out.writeString(r.clusterId());
                        out.writeVarint(r.metadataVersion());
                    },
                    in -> new ClusterCreated(in.readString(), in.readShort()))
            .add(
                    2,
                    MetadataVersionRaised.class,
                    (out, r) -> out.writeVarint(r.metadataVersion()),
                    in -> new MetadataVersionRaised(in.readShort()))
            .add(
                    3,
                    BrokerRegistered.class,
                    (out, r) -> FieldCodecs.writeBroker(out, r.broker()),
                    in -> new BrokerRegistered(FieldCodecs.readBroker(in)))
            .add(
                    4,
                    BrokerUnfenced.class,
                    (out, r) -> out.writeVarint(r.brokerId()),
                    in -> new BrokerUnfenced(in.readVarint()))
            .add(
                    5,
                    BrokerFenced.class,
                    (out, r) -> out.writeVarint(r.brokerId()),
                    in -> new BrokerFenced(in.readVarint()))
            .add(
                    6,
                    BrokerUnregistered.class,
                    (out, r) -> out.writeVarint(r.brokerId()),
                    in -> new BrokerUnregistered(in.readVarint()))
            .add(
                    7,
                    PoolCreated.class,
                    (out, r) -> {
                        out.writeVarint(r.poolId());
                        out.writeByte(r.poolClass().id());
                        out.writeVarint(r.replicationFactor());
                        out.writeBoolean(r.rackAware());
                    },
                    in -> new PoolCreated(
                            in.readVarint(), PoolClass.of(in.readByte()), in.readVarint(), in.readBoolean()))
            .add(
                    8,
                    ShardChanged.class,
                    r -> !r.shard().moving(),
                    (out, r) -> FieldCodecs.writeShard(out, r.shard()),
                    in -> new ShardChanged(FieldCodecs.readShard(in)))
            .add(
                    8,
                    ShardChanged.class,
                    r -> true,
                    (out, r) -> FieldCodecs.writeMovingShard(out, r.shard()),
                    in -> new ShardChanged(FieldCodecs.readMovingShard(in)))
            .add(
                    9,
                    TopicCreated.class,
                    r -> r.topic().mirror().isEmpty() && r.topic().relocations().isEmpty(),
                    RecordCodec::writeTopic,
                    RecordCodec::readTopic)
            .add(
                    9,
                    TopicCreated.class,
                    r -> r.topic().relocations().isEmpty(),
                    (out, r) -> {
                        writeTopic(out, r);
                        MirrorCodecs.writeMirror(out, r.topic().mirror().orElseThrow());
                    },
                    in -> new TopicCreated(readTopic(in).topic().withMirror(MirrorCodecs.readMirror(in))))
            .add(9, TopicCreated.class, RecordCodec::writeRelocatedTopic, RecordCodec::readRelocatedTopic)
            .add(10, TopicDeleted.class, (out, r) -> out.writeUuid(r.topicId()), in -> new TopicDeleted(in.readUuid()))
            .add(
                    11,
                    PartitionsAdded.class,
                    (out, r) -> {
                        out.writeUuid(r.topicId());
                        out.writeVarint(r.partitionCount());
                        FieldCodecs.writePlacements(out, r.placements());
                    },
                    in -> new PartitionsAdded(in.readUuid(), in.readVarint(), FieldCodecs.readPlacements(in)))
            .add(
                    12,
                    TopicConfigsChanged.class,
                    (out, r) -> {
                        out.writeUuid(r.topicId());
                        FieldCodecs.writeConfigs(out, r.configs());
                    },
                    in -> new TopicConfigsChanged(in.readUuid(), FieldCodecs.readConfigs(in)))
            .add(
                    13,
                    ConfigsChanged.class,
                    (out, r) -> {
                        out.writeByte(r.resourceType());
                        out.writeString(r.resourceName());
                        FieldCodecs.writeConfigs(out, r.configs());
                    },
                    in -> new ConfigsChanged(in.readByte(), in.readString(), FieldCodecs.readConfigs(in)))
            .add(
                    14,
                    ProducerIdsAllocated.class,
                    (out, r) -> out.writeVarlong(r.nextProducerId()),
                    in -> new ProducerIdsAllocated(in.readVarlong()))
            .add(
                    15,
                    PoolChanged.class,
                    r -> r.wantedReplicationFactor() == r.replicationFactor(),
                    (out, r) -> {
                        out.writeVarint(r.poolId());
                        out.writeVarint(r.replicationFactor());
                        out.writeBoolean(r.uncleanElection());
                    },
                    in -> new PoolChanged(in.readVarint(), in.readVarint(), in.readBoolean()))
            .add(
                    15,
                    PoolChanged.class,
                    r -> true,
                    (out, r) -> {
                        out.writeVarint(r.poolId());
                        out.writeVarint(r.replicationFactor());
                        out.writeVarint(r.wantedReplicationFactor());
                        out.writeBoolean(r.uncleanElection());
                    },
                    in -> new PoolChanged(in.readVarint(), in.readVarint(), in.readVarint(), in.readBoolean()))
            .add(
                    16,
                    ControllersChanged.class,
                    (out, r) -> out.writeList(r.controllers(), FieldCodecs::writeController),
                    in -> new ControllersChanged(in.readList(FieldCodecs::readController)))
            .add(
                    17,
                    BrokerCordoned.class,
                    (out, r) -> {
                        out.writeVarint(r.brokerId());
                        out.writeBoolean(r.cordoned());
                    },
                    in -> new BrokerCordoned(in.readVarint(), in.readBoolean()))
            .add(
                    18,
                    AclsChanged.class,
                    (out, r) -> FieldCodecs.writeGrant(out, r.grant()),
                    in -> new AclsChanged(FieldCodecs.readGrant(in)))
            .add(
                    19,
                    DelegationTokenChanged.class,
                    (out, r) -> FieldCodecs.writeToken(out, r.token()),
                    in -> new DelegationTokenChanged(FieldCodecs.readToken(in)))
            .add(
                    20,
                    DelegationTokenDeleted.class,
                    (out, r) -> out.writeString(r.id()),
                    in -> new DelegationTokenDeleted(in.readString()))
            .add(
                    21,
                    MirrorLinkChanged.class,
                    (out, r) -> MirrorCodecs.writeLink(out, r.link()),
                    in -> new MirrorLinkChanged(MirrorCodecs.readLink(in)))
            .add(
                    22,
                    MirrorLinkDeleted.class,
                    (out, r) -> out.writeUuid(r.linkId()),
                    in -> new MirrorLinkDeleted(in.readUuid()))
            .add(
                    23,
                    TopicMirrorChanged.class,
                    (out, r) -> {
                        out.writeUuid(r.topicId());
                        MirrorCodecs.writeMirror(out, r.mirror());
                    },
                    in -> new TopicMirrorChanged(in.readUuid(), MirrorCodecs.readMirror(in)))
            .add(
                    24,
                    MetadataRecord.RelocationsChanged.class,
                    (out, r) -> {
                        out.writeUuid(r.topicId());
                        out.writeList(r.changed(), MoveCodecs::writeRelocation);
                        out.writeVarint(r.nextStoredAs());
                    },
                    in -> new MetadataRecord.RelocationsChanged(
                            in.readUuid(), in.readList(MoveCodecs::readRelocation), in.readVarint()))
            .add(
                    25,
                    MetadataRecord.PoolRemoved.class,
                    (out, r) -> out.writeVarint(r.poolId()),
                    in -> new MetadataRecord.PoolRemoved(in.readVarint()))
            .add(
                    26,
                    MetadataRecord.MirrorStatesChanged.class,
                    (out, r) -> {
                        out.writeUuid(r.linkId());
                        out.writeString(r.prefix());
                        out.writeByte(r.state().id());
                    },
                    in -> new MetadataRecord.MirrorStatesChanged(
                            in.readUuid(), in.readString(), MirrorState.of(in.readByte())))
            .add(
                    27,
                    MetadataRecord.RestoreChanged.class,
                    (out, r) -> RestoreCodecs.write(out, r.restore()),
                    in -> new MetadataRecord.RestoreChanged(RestoreCodecs.read(in)));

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
        FieldCodecs.writePlacements(out, topic.placements());
        FieldCodecs.writeConfigs(out, topic.configs());
    }

    private static void writeRelocatedTopic(ByteWriter out, TopicCreated record) {
        writeTopic(out, record);
        out.writeBoolean(record.topic().mirror().isPresent());
        record.topic().mirror().ifPresent(mirror -> MirrorCodecs.writeMirror(out, mirror));
        MoveCodecs.writeRelocations(out, record.topic().relocations());
    }

    private static TopicCreated readRelocatedTopic(ByteReader in) {
        return new TopicCreated(readTopic(in)
                .topic()
                .withMirror(in.readBoolean() ? MirrorCodecs.readMirror(in) : null)
                .withRelocations(MoveCodecs.readRelocations(in)));
    }

    private static TopicCreated readTopic(ByteReader in) {
        return new TopicCreated(new TopicImage(
                in.readUuid(),
                in.readString(),
                in.readVarint(),
                in.readBoolean(),
                Placements.of(FieldCodecs.readPlacements(in)),
                FieldCodecs.readConfigs(in)));
    }
}
