package io.braid.controller;

import static io.braid.controller.Codec.BOOL;
import static io.braid.controller.Codec.INT64;
import static io.braid.controller.Codec.INT8;
import static io.braid.controller.Codec.SINT32;
import static io.braid.controller.Codec.SINT64;
import static io.braid.controller.Codec.STRING;
import static io.braid.controller.Codec.UUID;
import static io.braid.controller.Codec.VARINT;
import static io.braid.controller.Codec.VARLONG;
import static io.braid.controller.Codec.VARSHORT;
import static io.braid.controller.Codec.byId;
import static io.braid.controller.Codec.leading;
import static io.braid.controller.Codec.record;

import io.braid.controller.Command.AllocateProducerIds;
import io.braid.controller.Command.AlterAcls;
import io.braid.controller.Command.AlterConfigs;
import io.braid.controller.Command.AlterControllers;
import io.braid.controller.Command.AlterPool;
import io.braid.controller.Command.AlterShard;
import io.braid.controller.Command.AlterShards;
import io.braid.controller.Command.CordonBroker;
import io.braid.controller.Command.CreateCluster;
import io.braid.controller.Command.CreateDelegationToken;
import io.braid.controller.Command.CreatePartitions;
import io.braid.controller.Command.CreateTopics;
import io.braid.controller.Command.DeleteDelegationTokens;
import io.braid.controller.Command.DeleteEmptyTopics;
import io.braid.controller.Command.DeleteTopics;
import io.braid.controller.Command.ElectLeaders;
import io.braid.controller.Command.Election;
import io.braid.controller.Command.EmptyTopic;
import io.braid.controller.Command.FenceBroker;
import io.braid.controller.Command.InSyncChange;
import io.braid.controller.Command.InSyncReplica;
import io.braid.controller.Command.LedShard;
import io.braid.controller.Command.MoveShards;
import io.braid.controller.Command.NewPartitions;
import io.braid.controller.Command.RaiseMetadataVersion;
import io.braid.controller.Command.RegisterBroker;
import io.braid.controller.Command.SetDelegationTokenExpiry;
import io.braid.controller.Command.ShardMove;
import io.braid.controller.Command.TopicRef;
import io.braid.controller.Command.UnfenceBroker;
import io.braid.controller.Command.UnregisterBroker;
import io.braid.controller.ConfigChange.Kind;
import io.braid.controller.ConfigChange.Operation;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.List;
import java.util.Optional;

/**
 * The binary format of commands in Raft entries. docs/internals/on-disk-format.md defines the primitives.
 *
 * <p>A level is the minimum {@code metadata.version}. {@code MoveCodecs}, {@code MirrorCodecs}, {@code RestoreCodecs}
 * and {@code SchemaCodecs} describe the nested values.
 *
 * <pre>
 * Type          Command                     Fields
 * 1             CreateCluster               cluster id string, metadata.version varint
 * 2             RaiseMetadataVersion        metadata.version varint
 * 3             RegisterBroker              broker id varint, incarnation uuid, boot id string, directory ids list of
 *                                             uuid, endpoints list of (listener string, host string, port varint),
 *                                             rack (bool, string if true), features list of (name string, min varint,
 *                                             max varint), clean-shutdown epoch signed
 * 4             UnfenceBroker               broker id varint, broker epoch varlong
 * 5             FenceBroker                 broker id varint, broker epoch varlong
 * 6             UnregisterBroker            broker id varint
 * 7             CreateTopics                shards per pool varint (0: default), minimum brokers for a replicated pool
 *                                             varint, validate-only bool, list of (id uuid, name string, partitions
 *                                             signed (-1: one partition, from level 4), replication factor signed (-1:
 *                                             the default), internal bool, compacted bool, configs list of (key,
 *                                             value))
 * 7, version 1  CreateTopics with           list of (topic as in version 0, assignment), policy, validate-only bool.
 *                 assignments                 Level 14
 * 8             DeleteTopics                list of (name string, id uuid); the id applies if the name is empty
 * 9             CreatePartitions            validate-only bool, list of (topic string, new count signed)
 * 9, version 1  CreatePartitions            list of (topic string, new count signed, assignment), policy,
 *                                             validate-only bool. Level 14
 * 10            AlterConfigs                validate-only bool, list of (resource type byte, name string, replace-all
 *                                             bool, list of (kind byte: 0 set, 1 delete, 2 append, 3 subtract; key,
 *                                             value, inherited list: strings))
 * 11            AllocateProducerIds         broker id varint, broker epoch varlong
 * 12            AlterShard                  broker id varint, broker epoch varlong, shard id varint, leader epoch
 *                                             varint, version varint, ISR list of (broker id varint, broker epoch
 *                                             varlong); a member leaves the ISR by omitting itself
 * 13            ElectLeaders                election byte (0 preferred, 1 unclean), shard ids list of varint (empty:
 *                                             all)
 * 14            AlterPool                   pool id varint, replication factor varint (0: unchanged), unclean election
 *                                             byte (0 off, 1 on, 2 unchanged)
 * 15            AlterControllers            previous and new controllers: lists of (node id varint, generation varint,
 *                                             host string, controller port varint, raft port varint, joined bool)
 * 16            MoveShards                  list of (shard id varint, replicas list of varint). Level 2
 * 17            CordonBroker                broker id varint, cordoned bool. Level 2
 * 18            AlterShards                 broker id varint, broker epoch varlong, list of (shard id varint, leader
 *                                             epoch varint, version varint, ISR list as in AlterShard). Level 5
 * 19            AlterAcls                   bool (true: create, false: delete), list of (resource, principal string,
 *                                             host string, operation byte, permission byte). Level 7
 * 20            DeleteEmptyTopics           list of (topic id uuid, list of (shard id varint, leader epoch varint)).
 *                                             Level 8
 * 21            CreateDelegationToken       token, maximum tokens per owner varint. Level 10
 * 22            SetDelegationTokenExpiry    token id string, current time int64, expiry time int64. Level 10
 * 23            DeleteDelegationTokens      list of token id strings, latest expiry time to delete int64. Level 10
 * 24            Mirror                      link id uuid, then a mirror change with its own type, version and tagged
 *                                             fields. Level 11
 * 25            RecoverShard                shard id varint, shard version varint, leader varint, broker epochs of the
 *                                             replicas list of varlong. Level 14
 * 26            MovePartitions              list of (topic id uuid, partition signed, action with its own type,
 *                                             version and tagged fields), policy. Level 14
 * 27            RemoveShards                shard ids list of varint. Level 14
 * 28            AlterRestore                restore, previous driver signed (-1 for a new restore). Level 15
 * 29            CreateRestoredTopics        restore id long, replaced topic ids list of uuid, a CreateTopics command.
 *                                             Level 15
 * 30            DemoteBroker                broker id varint, broker epoch varlong, demoted bool. Level 15
 * 31            AlterSchemas                change, owner string, byte limit int64. Level 15
 * 32            AlterErasure                erasure, as in ErasureCodecs, and optional previous state. Level 16
 * 33            ReportErasures              state, list of reports. Level 16
 * 34            AlterStandby                standby. Level 16
 * </pre>
 */
public final class CommandCodec {
    private static final int PROPOSAL_VERSION = 0;
    private static final int MIRROR = 24;
    private static final int CREATE_RESTORED_TOPICS = 29;

    private static final Codec<PoolPolicy> POLICY = record(PoolPolicy.class, VARINT, VARINT, VARINT);
    private static final Codec<List<List<Integer>>> ASSIGNMENT = SINT32.list().list();
    private static final Codec<NewTopic> NEW_TOPIC =
            record(NewTopic.class, UUID, STRING, SINT32, SINT32, BOOL, BOOL, FieldCodecs.CONFIGS, ASSIGNMENT);
    private static final Codec<NewPartitions> NEW_PARTITIONS = record(NewPartitions.class, STRING, SINT32, ASSIGNMENT);
    private static final Codec<TopicRef> TOPIC_REF = record(TopicRef.class, STRING, UUID);
    private static final Codec<EmptyTopic> EMPTY_TOPIC = record(
            EmptyTopic.class, UUID, record(LedShard.class, VARINT, VARINT).list());
    private static final Codec<Operation> OPERATION =
            record(Operation.class, byId(Kind::id, Kind::of), STRING, STRING, STRING);
    private static final Codec<ConfigChange> CONFIG_CHANGE =
            record(ConfigChange.class, INT8, STRING, BOOL, OPERATION.list());
    private static final Codec<InSyncReplica> MEMBER = record(InSyncReplica.class, VARINT, VARLONG);
    private static final Codec<InSyncChange> IN_SYNC_CHANGE =
            record(InSyncChange.class, VARINT, VARINT, VARINT, MEMBER.list());
    private static final Codec<ShardMove> SHARD_MOVE = record(ShardMove.class, VARINT, VARINT.list());
    private static final Codec<Optional<Boolean>> ON_OFF_OR_UNCHANGED = byId(
            value -> value.map(on -> on ? 1 : 0).orElse(2), id -> id == 2 ? Optional.empty() : Optional.of(id == 1));

    private static final Codec<PoolPolicy> POLICY_V0 = leading(PoolPolicy.class, VARINT, VARINT);
    private static final Codec<NewTopic> NEW_TOPIC_V0 =
            leading(NewTopic.class, UUID, STRING, SINT32, SINT32, BOOL, BOOL, FieldCodecs.CONFIGS);
    private static final Codec<NewPartitions> NEW_PARTITIONS_V0 = leading(NewPartitions.class, STRING, SINT32);

    // The order of the fields in these three formats differs from the order of the record components.
    private static final Codec<CreateTopics> CREATE_TOPICS_V0 = new Codec<>(
            (out, c) -> {
                POLICY_V0.write(out, c.policy());
                out.writeBoolean(c.validateOnly());
                out.writeList(c.topics(), NEW_TOPIC_V0::write);
            },
            in -> {
                PoolPolicy policy = POLICY_V0.read(in);
                boolean validateOnly = in.readBoolean();
                return new CreateTopics(in.readList(NEW_TOPIC_V0::read), policy, validateOnly);
            });
    private static final Codec<CreatePartitions> CREATE_PARTITIONS_V0 = new Codec<>(
            (out, c) -> {
                out.writeBoolean(c.validateOnly());
                out.writeList(c.topics(), NEW_PARTITIONS_V0::write);
            },
            in -> {
                boolean validateOnly = in.readBoolean();
                return new CreatePartitions(in.readList(NEW_PARTITIONS_V0::read), validateOnly);
            });
    private static final Codec<AlterConfigs> ALTER_CONFIGS = new Codec<>(
            (out, c) -> {
                out.writeBoolean(c.validateOnly());
                out.writeList(c.changes(), CONFIG_CHANGE::write);
            },
            in -> {
                boolean validateOnly = in.readBoolean();
                return new AlterConfigs(in.readList(CONFIG_CHANGE::read), validateOnly);
            });

    private static final Formats<Command> FORMATS = new Formats<Command>("command")
            .add(1, CreateCluster.class, STRING, VARSHORT)
            .addVersion(
                    2,
                    RaiseMetadataVersion.class,
                    c -> !c.validateOnly(),
                    leading(RaiseMetadataVersion.class, VARSHORT))
            .add(2, RaiseMetadataVersion.class, VARSHORT, BOOL)
            .add(
                    3,
                    RegisterBroker.class,
                    VARINT,
                    UUID,
                    STRING,
                    UUID.list(),
                    FieldCodecs.ENDPOINT.list(),
                    STRING.optional(),
                    FieldCodecs.FEATURE.list(),
                    SINT64)
            .add(4, UnfenceBroker.class, VARINT, VARLONG)
            .add(5, FenceBroker.class, VARINT, VARLONG)
            .add(6, UnregisterBroker.class, VARINT)
            .addVersion(
                    7,
                    CreateTopics.class,
                    c -> c.topics().stream()
                            .allMatch(topic -> topic.assignment().isEmpty()),
                    CREATE_TOPICS_V0)
            .add(7, CreateTopics.class, NEW_TOPIC.list(), POLICY, BOOL)
            .add(8, DeleteTopics.class, TOPIC_REF.list())
            .addVersion(
                    9,
                    CreatePartitions.class,
                    c -> c.sinceMetadataVersion() < MetadataVersion.PARTITION_MOVES,
                    CREATE_PARTITIONS_V0)
            .add(9, CreatePartitions.class, NEW_PARTITIONS.list(), POLICY, BOOL)
            .addVersion(10, AlterConfigs.class, c -> true, ALTER_CONFIGS)
            .add(11, AllocateProducerIds.class, VARINT, VARLONG)
            .add(12, AlterShard.class, VARINT, VARLONG, VARINT, VARINT, VARINT, MEMBER.list())
            .add(13, ElectLeaders.class, byId(Election::id, Election::of), VARINT.list())
            .add(14, AlterPool.class, VARINT, VARINT, ON_OFF_OR_UNCHANGED)
            .add(15, AlterControllers.class, FieldCodecs.CONTROLLER.list(), FieldCodecs.CONTROLLER.list())
            .add(16, MoveShards.class, SHARD_MOVE.list())
            .add(17, CordonBroker.class, VARINT, BOOL)
            .add(18, AlterShards.class, VARINT, VARLONG, IN_SYNC_CHANGE.list())
            .add(19, AlterAcls.class, BOOL, FieldCodecs.ACL.list())
            .add(20, DeleteEmptyTopics.class, EMPTY_TOPIC.list())
            .add(21, CreateDelegationToken.class, FieldCodecs.TOKEN, VARINT)
            .add(22, SetDelegationTokenExpiry.class, STRING, INT64, INT64)
            .add(23, DeleteDelegationTokens.class, STRING.list(), INT64)
            .add(MIRROR, Command.Mirror.class, UUID, MirrorCodecs.CHANGE)
            .add(25, Command.RecoverShard.class, VARINT, VARINT, VARINT, VARLONG.list())
            .add(26, Command.MovePartitions.class, MoveCodecs.STEP.list(), POLICY)
            .add(27, Command.RemoveShards.class, VARINT.list())
            .add(28, Command.AlterRestore.class, RestoreCodecs.RESTORE, SINT32)
            .add(30, Command.DemoteBroker.class, VARINT, VARLONG, BOOL)
            .add(31, Command.AlterSchemas.class, SchemaCodecs.CHANGE, SchemaCodecs.QUOTA)
            .add(32, Command.AlterErasure.class, ErasureCodecs.ERASURE, ErasureCodecs.STATE.optional())
            .add(33, Command.ReportErasures.class, ErasureCodecs.STATE, ErasureCodecs.REPORT.list())
            .add(34, Command.AlterStandby.class, ErasureCodecs.STANDBY)
            .add(
                    CREATE_RESTORED_TOPICS,
                    Command.CreateRestoredTopics.class,
                    INT64,
                    UUID.list(),
                    FieldCodecs.nestedCreate(MalformedException::new));

    private CommandCodec() {}

    /**
     * Encodes a proposal: format version, client, sequence, the number of earlier requests without a response, tagged
     * fields, command.
     */
    public static byte[] encode(Proposal proposal) {
        ByteWriter out = new ByteWriter();
        RequestId id = proposal.id();
        out.writeVarint(PROPOSAL_VERSION);
        out.writeUuid(id.client());
        out.writeVarlong(id.sequence());
        out.writeVarlong(id.sequence() - id.acknowledgedBelow());
        out.writeNoTaggedFields();
        FORMATS.write(out, proposal.command());
        return out.toByteArray();
    }

    /**
     * Decodes a proposal.
     *
     * @throws MalformedException if the bytes are not a proposal, or come from a newer release
     *     ({@link UnknownFormatException})
     */
    public static Proposal decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.readVarint();
        if (version != PROPOSAL_VERSION) {
            throw new UnknownFormatException("proposal", 0, version);
        }
        try {
            var client = in.readUuid();
            long sequence = in.readVarlong();
            RequestId id = new RequestId(client, sequence, sequence - in.readVarlong());
            in.skipTaggedFields();
            Proposal proposal = new Proposal(id, FORMATS.read(in));
            in.expectEnd();
            return proposal;
        } catch (IllegalArgumentException e) {
            throw new MalformedException("malformed proposal: " + e.getMessage(), e);
        }
    }

    static void writeNested(ByteWriter out, Command command) {
        FORMATS.write(out, command);
    }

    /** Reads a command inside another command. Rejects deeper nesting, which could overflow the stack. */
    static Command readNested(ByteReader in) {
        int type = in.readVarint();
        if (type == MIRROR || type == CREATE_RESTORED_TOPICS) {
            throw new MalformedException("a nested command contains another one");
        }
        return FORMATS.read(type, in);
    }
}
