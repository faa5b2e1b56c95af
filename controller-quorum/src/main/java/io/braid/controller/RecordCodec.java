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

/**
 * The binary format of records. docs/internals/on-disk-format.md defines the primitives.
 *
 * <p>A level is the minimum {@code metadata.version}. {@code MoveCodecs}, {@code MirrorCodecs}, {@code RestoreCodecs}
 * and {@code SchemaCodecs} describe the nested values.
 *
 * <pre>
 * Type           Record                      Fields
 * 1              ClusterCreated              cluster id string, metadata.version varint
 * 2              MetadataVersionRaised       metadata.version varint
 * 3              BrokerRegistered            broker id varint, broker epoch varlong, incarnation uuid, boot id,
 *                                              directory ids, endpoints, rack, features as in RegisterBroker, fenced
 *                                              bool
 * 4              BrokerUnfenced              broker id varint
 * 5              BrokerFenced                broker id varint
 * 6              BrokerUnregistered          broker id varint
 * 7              PoolCreated                 pool id varint, class byte (0 ordinary, 1 internal and compacted, 2
 *                                              pinned), replication factor varint, rack-aware bool
 * 8              ShardChanged                shard id varint (pool id x 65,536 + index), replicas list of varint, ISR
 *                                              list of varint, leader signed (-1 none), leader epoch varint, version
 *                                              varint, last known leader signed
 * 8, version 1   ShardChanged during a move  as version 0, then adding replicas list of varint, removing replicas list
 *                                              of varint
 * 9              TopicCreated                id uuid, name string, partitions varint, internal bool, placements,
 *                                              configs list of (key, value). Version 1 (level 11) adds the mirror
 *                                              state. Version 2 (level 14) precedes it with a bool and omits it if
 *                                              that is false, then adds relocations
 * 10             TopicDeleted                topic id uuid
 * 11             PartitionsAdded             topic id uuid, new count varint, placements
 * 12             TopicConfigsChanged         topic id uuid, all current configs
 * 13             ConfigsChanged              resource type byte, name string, all current configs
 * 14             ProducerIdsAllocated        next producer id varlong
 * 15             PoolChanged                 pool id varint, replication factor varint, unclean election bool
 * 15, version 1  PoolChanged while replicas  pool id varint, replication factor varint, target replication factor
 *                  are being added             varint, unclean election bool. Level 4
 * 16             ControllersChanged          all current controllers, as in AlterControllers
 * 17             BrokerCordoned              broker id varint, cordoned bool
 * 18             AclsChanged                 principal string, resource, the principal's current ACLs on the resource:
 *                                              list of (host string, allowed operations varint, denied operations
 *                                              varint). Level 7
 * 19             DelegationTokenChanged      token. Level 10
 * 20             DelegationTokenDeleted      token id string. Level 10
 * 21             MirrorLinkChanged           link. Level 11
 * 22             MirrorLinkDeleted           link id uuid. Level 11
 * 23             TopicMirrorChanged          topic id uuid, mirror state. Level 11
 * 24             RelocationsChanged          topic id uuid, the changed relocations. Level 14
 * 25             PoolRemoved                 pool id varint. A snapshot has it if the highest pool was removed. Level
 *                                              14
 * 26             MirrorStatesChanged         link id uuid, prefix string, state byte. Applies to all topics with the
 *                                              prefix that the link mirrors. Level 15
 * 27             RestoreChanged              restore. The 33rd restore replaces the one that finished first. Level 15
 * 28             BrokerDemoted               broker id varint, demoted bool. BrokerRegistered clears it. Level 15
 * 29             SchemasChanged              schema record. Level 15
 * 30             ErasureChanged              erasure, as in ErasureCodecs. Level 16
 * 31             ErasureProgressed           report. Level 16
 * 32             ErasureRemoved              id int64. Level 16
 * 33             StandbysChanged             list of standbys. Level 16
 * </pre>
 *
 * <p>A token is its id, owner and requester as strings, a list of renewer strings, and the issue, expiry and maximum
 * times as int64 epoch milliseconds. Users are stored without {@code User:}. The HMAC is not stored.
 *
 * <p>An ACL resource is a type byte, a prefixed bool and a name string. Types, operations and permissions use Kafka's
 * codes; in a set of operations, bit n represents code n.
 *
 * <p>Placements are a list of (from partition, pool, first shard, stride, modulus), all varints. Partition {@code p}
 * is in shard {@code pool[(first + (p - from) * stride) mod modulus]}, using the last placement with
 * {@code from <= p}.
 *
 * <p>A batch of records sent to a broker is: previous version varlong, new version varlong, list of records, tagged
 * fields. From level 15, tag 0 is the origin, a long: the XOR of the halves of the command's client uuid, plus its
 * sequence.
 *
 * <p>ConfigsChanged uses these resource types in addition to Kafka's. Release 0.2.0 stores but ignores types 125 and
 * 126.
 *
 * <pre>
 * Type  Content
 * 100   Client quotas (level 7), with URL-encoded names such as client-id=&lt;default&gt;,user=alice
 * 101   Prefix quotas; the name is the prefix
 * 102   Prefix rules (level 8)
 * 103   The ACLs and quotas that a mirror link has created (level 11). LINK_ID acl DIGEST has copied=true; see
 *         AclChanges.key for the digest. LINK_ID quota TYPE NAME has the values that the link last wrote to that
 *         resource. LINK_ID view NAME has a copied view's id and source.id
 * 110   Share group subscriptions (level 15). The name is BUCKET GROUP, where the bucket is the topic name's
 *         String.hashCode modulo 32. Each key is a topic name, and its value lists TOPIC_ID:PARTITIONS or missing, as
 *         brokers saw it at the time
 * 124   The name is tokens, and since.ms is the earliest issue time of a delegation token created at level 16
 * 125   The secret and salt formats from which brokers derive credentials for unknown users (DecoyCredentials)
 * 126   For each user, the mechanism that was set last, if it is SCRAM-SHA-512. After release 0.4.0, also each
 *         mechanism with the String.hashCode of its credential, in hexadecimal
 * 127   Users (level 7), with SCRAM mechanisms as keys
 * </pre>
 */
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
            .add(29, MetadataRecord.SchemasChanged.class, SchemaCodecs.RECORD)
            .add(30, MetadataRecord.ErasureChanged.class, ErasureCodecs.ERASURE)
            .add(31, MetadataRecord.ErasureProgressed.class, Codec.INT64, ErasureCodecs.STEP.list(), BOOL)
            .add(32, MetadataRecord.ErasureRemoved.class, Codec.INT64)
            .add(33, MetadataRecord.StandbysChanged.class, ErasureCodecs.STANDBY.list());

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
