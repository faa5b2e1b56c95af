package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterDisks;
import io.braid.image.ControllerImage;
import io.braid.image.DiskId;
import io.braid.image.Endpoint;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureExtent;
import io.braid.image.ErasureTarget;
import io.braid.image.FeatureRange;
import io.braid.image.MetadataCodecs;
import io.braid.image.MetadataRecord;
import io.braid.image.MirrorLink;
import io.braid.image.Restore;
import io.braid.image.RestoreProgress;
import io.braid.image.SchemaRecord;
import io.braid.image.SchemaReference;
import io.braid.image.SchemaVersion;
import io.braid.image.ShardHistory;
import io.braid.image.Standby;
import io.braid.image.StoredSchema;
import io.braid.image.TopicImage;
import io.braid.image.acl.AclGrant;
import io.braid.image.acl.DelegationToken;
import io.braid.image.acl.HostPattern;
import io.braid.image.acl.HostPermissions;
import io.braid.image.acl.ResourceName;
import io.braid.image.config.Configs;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import io.braid.image.config.TopicScopes;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.MirrorState;
import io.braid.image.link.Promotion;
import io.braid.image.link.SecretSettings;
import io.braid.image.link.TopicMirror;
import io.braid.image.placement.Location;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.Relocations;
import io.braid.image.placement.ShardImage;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.UnknownFormatException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the formats in the codecs' Javadoc. Changing any of these bytes makes old files unreadable. */
class CodecTest {
    private static final Uuid ID = new Uuid(0x0102030405060708L, 0x1112131415161718L);
    private static final String ID_HEX = "01020304050607081112131415161718";

    private static final DelegationToken TOKEN = new DelegationToken("i", "o", "q", List.of("r"), 1, 2, 300);
    private static final String TOKEN_HEX =
            "0169" + "016f" + "0171" + "010172" + "0000000000000001" + "0000000000000002" + "000000000000012c";

    private static final TopicMirror MIRROR =
            new TopicMirror(ID, "l", MirrorState.STOPPING, ID, List.of(new TopicMirror.Fault(-1, "f")));
    private static final String MIRROR_HEX = ID_HEX + "016c" + "02" + ID_HEX + "01" + "010166";
    private static final MirrorSource SOURCE = new MirrorSource("h", SecretSettings.of(Map.of("k", "v")), "c");
    private static final String SOURCE_HEX = "0168" + "01016b0176" + "0163";

    private static final Restore RESTORE = new Restore(
            7,
            new RestoreSpec(TopicScope.prefix("a"), "b", List.of(3), true, RestoreSpec.OnConflict.REPLACE),
            "p",
            4,
            Restore.Phase.CANCELING,
            new RestoreProgress(1, 2, 3, 4, 5, 6, 7, 8, List.of("x")),
            "e");
    private static final String RESTORE_HEX =
            "0000000000000007" + "016101016201030102" + "01700403" + "0102030405060708010178" + "0165";

    private static final List<ErasureStep> STEPS =
            List.of(ErasureStep.abandoned(new ErasureLocation(ErasureLocation.Kind.UNKNOWN, "l"), 9, "o"));
    private static final String STEPS_HEX = "01" + "016c" + "0000000000000009" + "016f";
    private static final Erasure ERASURE = new Erasure(
            new Erasure.Request(7, TopicScope.topic("a"), 1, "u", 2, 3),
            new Erasure.Origin(ID, 4, 5, true),
            Erasure.State.RUNNING,
            6,
            new ErasedKeys(ID, List.of(ID)),
            List.of(new ErasureTarget(ErasureTarget.Kind.DEAD_LETTERS, "d", ID, List.of(new ErasureTarget.End(1, 8)))),
            STEPS);
    private static final String ERASURE_HEX =
            "0000000000000007016100010175" + "00000000000000020000000000000003" + ID_HEX + "04000000000000000501"
                    + "0206" + ID_HEX + "01" + ID_HEX + "01010164" + ID_HEX + "010108" + STEPS_HEX;
    private static final MetadataRecord.ErasureProgressed REPORT = new MetadataRecord.ErasureProgressed(7, STEPS, true);
    private static final String REPORT_HEX = "0000000000000007" + STEPS_HEX + "01";
    private static final ErasureExtent EXTENT = new ErasureExtent(7, 3, true, 2, List.of(8L), 4);
    private static final String EXTENT_HEX = "0000000000000007" + "030102" + "010000000000000008" + "04";
    private static final List<DiskId> DISKS = List.of(new DiskId(ID, Uuid.ZERO_UUID));
    private static final String DISKS_HEX = "01" + ID_HEX + "00".repeat(16);
    private static final Standby STANDBY =
            new Standby(ID, new ErasureLocation(ErasureLocation.Kind.UNKNOWN, "s"), List.of(TopicScope.prefix("a")));
    private static final String STANDBY_HEX = ID_HEX + "0173" + "01016101";

    private static Arguments restoreIn(Restore.Phase phase, String hex) {
        return Arguments.of(
                new MetadataRecord.RestoreChanged(RESTORE.with(phase, RESTORE.progress(), RESTORE.error())),
                "1b00" + RESTORE_HEX.replace("01700403", "017004" + hex) + "00");
    }

    private static final Relocation RELOCATION = new Relocation(
            1,
            new Location(2, 3),
            4,
            5,
            Optional.of(new Relocation.Move(new Location(6, -1), -1, true)),
            List.of(new Relocation.Leftover(new Location(7, 1), 8)));
    private static final String RELOCATION_HEX = "01" + "0206" + "0405" + "0106010101" + "01070208";
    private static final PoolPolicy POLICY = new PoolPolicy(1, 2, 3);

    private static final StoredSchema SCHEMA =
            new StoredSchema(3, ID, new Uuid(0, 1), "J", "t", List.of(new SchemaReference("n", "r", 1)), "a");
    private static final String SCHEMA_HEX =
            "06" + ID_HEX + "00".repeat(15) + "01" + "014a0174" + "01016e017202" + "0161";

    private static Arguments schema(SchemaRecord change, String hex) {
        return Arguments.of(new MetadataRecord.SchemasChanged(change), "1d00" + hex + "0000");
    }

    private static Arguments schema(SchemaChange change, String hex) {
        return Arguments.of(
                new Command.AlterSchemas(change, new SchemaQuota("o", 9)),
                "1f00" + hex + "00" + "016f0000000000000009" + "00");
    }

    static Stream<Arguments> records() {
        TopicImage topic = new TopicImage(
                ID,
                "orders",
                300,
                false,
                Placements.of(new Placement(0, 0, 5, 1, 16)),
                Configs.of(Map.of("retention.ms", "9")));
        BrokerImage broker = new BrokerImage(
                1,
                300,
                ID,
                "b",
                List.of(ID),
                List.of(new Endpoint("L", "h", 9092)),
                Optional.of("r"),
                List.of(new FeatureRange("f", (short) 1, (short) 2)),
                true);
        return Stream.of(
                Arguments.of(
                        new MetadataRecord.RelocationsChanged(ID, List.of(RELOCATION), 9),
                        "1800" + ID_HEX + "01" + RELOCATION_HEX + "0900"),
                Arguments.of(new MetadataRecord.PoolRemoved(2), "19000200"),
                Arguments.of(new MetadataRecord.RestoreChanged(RESTORE), "1b00" + RESTORE_HEX + "00"),
                Arguments.of(new MetadataRecord.ErasureChanged(ERASURE), "1e00" + ERASURE_HEX + "00"),
                Arguments.of(REPORT, "1f00" + REPORT_HEX + "00"),
                Arguments.of(new MetadataRecord.ErasureMeasured(EXTENT), "2200" + EXTENT_HEX + "00"),
                Arguments.of(
                        new MetadataRecord.ShardHistoryChanged(new ShardHistory(2, 3, Optional.of(List.of(ID)))),
                        "2300" + "02060101" + ID_HEX + "00"),
                Arguments.of(
                        new MetadataRecord.DisksChanged(new ClusterDisks(Map.of(1, DISKS), Map.of(2, List.of()))),
                        "2400" + "0101" + DISKS_HEX + "010200" + "00"),
                Arguments.of(new MetadataRecord.ErasureRemoved(7), "2000000000000000000700"),
                Arguments.of(new MetadataRecord.StandbysChanged(List.of(STANDBY)), "210001" + STANDBY_HEX + "00"),
                restoreIn(Restore.Phase.DONE, "02"),
                restoreIn(Restore.Phase.SWAPPING, "05"),
                restoreIn(Restore.Phase.FILLING, "06"),
                Arguments.of(
                        new MetadataRecord.TopicCreated(
                                new TopicImage(ID, "t", 2, false, topic.placements(), Configs.EMPTY)
                                        .withRelocations(Relocations.NONE.with(List.of(RELOCATION), 9))),
                        "0902" + ID_HEX + "01740200" + "010000050110" + "0000" + "01" + RELOCATION_HEX + "0900"),
                Arguments.of(new MetadataRecord.ClusterCreated("abc", (short) 1), "01000361626301" + "00"),
                Arguments.of(new MetadataRecord.MetadataVersionRaised((short) 2), "020002" + "00"),
                Arguments.of(
                        new MetadataRecord.BrokerRegistered(broker),
                        "030001ac02" + ID_HEX + "016201" + ID_HEX + "01014c0168844701017201016601020100"),
                Arguments.of(
                        new MetadataRecord.ShardChanged(
                                new ShardImage(3, List.of(1, 2), List.of(2), 2, 4, 5, -1, List.of(1), List.of(2))),
                        "080103" + "020102" + "0102" + "04040501" + "0101" + "0102" + "00"),
                Arguments.of(new MetadataRecord.BrokerUnfenced(1), "04000100"),
                Arguments.of(new MetadataRecord.BrokerFenced(1), "05000100"),
                Arguments.of(new MetadataRecord.BrokerUnregistered(1), "06000100"),
                Arguments.of(
                        new MetadataRecord.PoolCreated(1, PoolClass.INTERNAL_AND_COMPACTED, 3, true), "07000101030100"),
                Arguments.of(
                        new MetadataRecord.ShardChanged(new ShardImage(65_537, List.of(1, 2), List.of(2), -1, 4, 5, 2)),
                        "0800818004020102010201040504" + "00"),
                Arguments.of(
                        new MetadataRecord.TopicCreated(topic),
                        "0900" + ID_HEX + "066f7264657273ac02000100000501100" + "10c726574656e74696f6e2e6d73013900"),
                Arguments.of(
                        new MetadataRecord.TopicCreated(topic.withMirror(MIRROR)),
                        "0901" + ID_HEX + "066f7264657273ac02000100000501100" + "10c726574656e74696f6e2e6d730139"
                                + MIRROR_HEX + "00"),
                Arguments.of(
                        new MetadataRecord.MirrorLinkChanged(new MirrorLink(
                                ID,
                                "l",
                                SOURCE,
                                List.of("p"),
                                300,
                                true,
                                2,
                                TopicScopes.NONE.with(TopicScope.topic("p")),
                                List.of(new Promotion(
                                        7, TopicScope.prefix("p"), true, Promotion.Phase.FINISHING, 3, List.of("r"))))),
                        "1500" + ID_HEX + "016c" + SOURCE_HEX + "010170" + "ac020102" + "01017000"
                                + "0107017001010203010172" + "00"),
                Arguments.of(new MetadataRecord.MirrorLinkDeleted(ID), "1600" + ID_HEX + "00"),
                Arguments.of(new MetadataRecord.TopicMirrorChanged(ID, MIRROR), "1700" + ID_HEX + MIRROR_HEX + "00"),
                Arguments.of(
                        new MetadataRecord.MirrorStatesChanged(ID, "p", MirrorState.STOPPING),
                        "1a00" + ID_HEX + "017002" + "00"),
                Arguments.of(new MetadataRecord.TopicDeleted(ID), "0a00" + ID_HEX + "00"),
                Arguments.of(
                        new MetadataRecord.PartitionsAdded(ID, 400, topic.placements()),
                        "0b00" + ID_HEX + "9003010000050110" + "00"),
                Arguments.of(new MetadataRecord.TopicConfigsChanged(ID, Configs.EMPTY), "0c00" + ID_HEX + "0000"),
                Arguments.of(
                        new MetadataRecord.ConfigsChanged((byte) 4, "1", Configs.of(Map.of("k", "v"))),
                        "0d00040131" + "01016b0176" + "00"),
                Arguments.of(new MetadataRecord.ProducerIdsAllocated(2_000), "0e00d00f00"),
                Arguments.of(new MetadataRecord.PoolChanged(1, 3, true), "0f0001030100"),
                Arguments.of(new MetadataRecord.PoolChanged(1, 2, 3, false), "0f010102030000"),
                Arguments.of(
                        new MetadataRecord.ControllersChanged(
                                List.of(new ControllerImage(2, 1, "h", 9093, 9094, true))),
                        "1000" + "0102010168854786470100"),
                Arguments.of(new MetadataRecord.DelegationTokenChanged(TOKEN), "1300" + TOKEN_HEX + "00"),
                schema(new SchemaRecord.SchemaStored(SCHEMA, "o"), "0100" + SCHEMA_HEX + "016f"),
                schema(new SchemaVersion("s", 2, 3, true, "o"), "0200" + "0173040601016f"),
                schema(new SchemaRecord.VersionRemoved("s", 2), "0300" + "017304"),
                schema(new SchemaRecord.SettingsChanged("s", Configs.EMPTY, "o"), "0400" + "017300016f"),
                schema(new SchemaRecord.IdsReserved(4), "0500" + "08"),
                Arguments.of(new MetadataRecord.DelegationTokenDeleted("i"), "1400" + "0169" + "00"),
                Arguments.of(new MetadataRecord.BrokerCordoned(300, true), "1100ac020100"),
                Arguments.of(new MetadataRecord.BrokerDemoted(300, true), "1c00ac020100"),
                Arguments.of(
                        new MetadataRecord.AclsChanged(new AclGrant(
                                "User:a",
                                new ResourceName((byte) 2, true, "t"),
                                List.of(new HostPermissions(HostPattern.of("*"), 0b1000, 0b10000)))),
                        "1200" + "06557365723a61" + "02010174" + "01" + "012a" + "0810" + "00"));
    }

    /** The enum constants and optional parts that {@link #records} omits. */
    static Stream<Arguments> recordVariants() {
        Relocation settled = new Relocation(1, new Location(2, 3), 4, 5, Optional.empty(), List.of());
        TopicImage topic = new TopicImage(ID, "t", 2, true, Placements.of(new Placement(0, 3, 5, 1, 16)), Configs.EMPTY)
                .withMirror(MIRROR)
                .withRelocations(Relocations.NONE.with(List.of(settled), 9));
        return Stream.of(
                Arguments.of(
                        new MetadataRecord.TopicCreated(topic),
                        "0902" + ID_HEX + "01740201" + "010003050110" + "0001" + MIRROR_HEX + "0101020604050000"
                                + "0900"),
                Arguments.of(new MetadataRecord.PoolCreated(1, PoolClass.ORDINARY, 3, false), "07000100030000"),
                Arguments.of(new MetadataRecord.PoolCreated(1, PoolClass.PINNED, 3, false), "07000102030000"),
                restoreIn(Restore.Phase.CREATING, "00"),
                restoreIn(Restore.Phase.COPYING, "01"),
                restoreIn(Restore.Phase.CANCELED, "04"),
                restoreWith(RestoreSpec.OnConflict.FAIL, "00"),
                restoreWith(RestoreSpec.OnConflict.SKIP, "01"),
                erasureOf(ErasureTarget.Kind.KEYS, "00"),
                erasureOf(ErasureTarget.Kind.COPY, "02"));
    }

    private static Arguments restoreWith(RestoreSpec.OnConflict onConflict, String hex) {
        RestoreSpec spec = new RestoreSpec(TopicScope.prefix("a"), "b", List.of(3), true, onConflict);
        return Arguments.of(
                new MetadataRecord.RestoreChanged(
                        new Restore(7, spec, "p", 4, RESTORE.phase(), RESTORE.progress(), "e")),
                "1b00" + RESTORE_HEX.replace("020170", hex + "0170") + "00");
    }

    private static Arguments erasureOf(ErasureTarget.Kind kind, String hex) {
        List<ErasureTarget> targets = List.of(new ErasureTarget(kind, "d", ID, List.of(new ErasureTarget.End(1, 8))));
        return Arguments.of(
                new MetadataRecord.ErasureChanged(new Erasure(
                        ERASURE.request(), ERASURE.origin(), ERASURE.state(), 6, ERASURE.keys(), targets, STEPS)),
                "1e00" + ERASURE_HEX.replace("010164", hex + "0164") + "00");
    }

    @ParameterizedTest
    @MethodSource({"records", "recordVariants"})
    void recordsMatchGoldenBytes(MetadataRecord record, String hex) {
        ByteWriter out = new ByteWriter();
        MetadataCodecs.writeMetadataRecord(out, record);
        assertThat(HexFormat.of().formatHex(out.toByteArray())).isEqualTo(hex);
        ByteReader in = new ByteReader(HexFormat.of().parseHex(hex));
        assertThat(MetadataCodecs.readMetadataRecord(in)).isEqualTo(record);
        in.expectEnd();
    }

    @Test
    void everyRecordHasGoldenBytes() {
        assertThat(records()
                        .map(arguments -> arguments.get()[0].getClass().getName())
                        .distinct()
                        .toList())
                .containsExactlyInAnyOrderElementsOf(names(MetadataRecord.class));
    }

    private static Arguments mirror(MirrorChange change, String hex) {
        return Arguments.of(new Command.Mirror(ID, change), "1800" + ID_HEX + hex + "00" + "00");
    }

    private static Arguments step(MoveStep.Action action, String hex) {
        return Arguments.of(
                new Command.MovePartitions(List.of(new MoveStep(ID, 1, action)), POLICY),
                "1a0001" + ID_HEX + "02" + hex + "00" + "01020300");
    }

    static Stream<Arguments> commands() {
        return Stream.of(
                step(new MoveStep.ToShard(5, true), "01000501"),
                step(new MoveStep.ToReplicas(List.of(1, 2)), "0200020204"),
                step(new MoveStep.Cancel(), "0300"),
                step(new MoveStep.Begin(new Location(1, 2), 3, new Location(4, -1)), "04000104060401"),
                step(new MoveStep.Switch(new Location(1, 2), 3, 300), "0500010406ac02"),
                step(new MoveStep.ForgetViews(), "0600"),
                step(new MoveStep.Release(new Location(1, 2)), "07000104"),
                step(new MoveStep.ToReplicationFactor(3), "080006"),
                Arguments.of(new Command.RemoveShards(List.of(5)), "1b00010500"),
                Arguments.of(
                        new Command.AlterErasure(ERASURE, Optional.of(Erasure.State.CANCELED)),
                        "2000" + ERASURE_HEX + "010400"),
                Arguments.of(
                        new Command.AlterErasure(ERASURE, Optional.empty(), Optional.of(EXTENT)),
                        "2001" + ERASURE_HEX + "0001" + EXTENT_HEX + "00"),
                Arguments.of(
                        new Command.ReportErasures(Erasure.State.WAITING, List.of(REPORT)),
                        "21000001" + REPORT_HEX + "00"),
                Arguments.of(new Command.AlterStandby(STANDBY), "2200" + STANDBY_HEX + "00"),
                Arguments.of(new Command.AlterRestore(RESTORE, -1), "1c00" + RESTORE_HEX + "0100"),
                Arguments.of(
                        new Command.CreateRestoredTopics(
                                7, List.of(ID), new Command.CreateTopics(List.of(), new PoolPolicy(2, 1), false)),
                        "1d00" + "0000000000000007" + "01" + ID_HEX + "07000201000000" + "00"),
                Arguments.of(
                        new Command.CreateTopics(
                                List.of(NewTopic.of(ID, "t", 1, 1, Map.of()).withAssignment(List.of(List.of(2)))),
                                POLICY,
                                false),
                        "070101" + ID_HEX + "01740202000000" + "010104" + "0102030000"),
                Arguments.of(
                        new Command.CreatePartitions(
                                List.of(new Command.NewPartitions("t", 2, List.of(List.of(2)))), POLICY, true),
                        "090101" + "017404" + "010104" + "0102030100"),
                Arguments.of(new Command.CreateCluster("abc", (short) 1), "0100036162630100"),
                Arguments.of(new Command.RaiseMetadataVersion((short) 2), "02000200"),
                Arguments.of(
                        new Command.RegisterBroker(1, ID, "b", List.of(), List.of(), Optional.empty(), List.of(), -1),
                        "030001" + ID_HEX + "0162" + "0000000001" + "00"),
                mirror(
                        new MirrorChange.CreateLink("l", SOURCE, List.of("p"), 300),
                        "0100" + "016c" + SOURCE_HEX + "010170ac02"),
                mirror(
                        new MirrorChange.AlterLink(
                                Optional.of(SOURCE), Optional.of(List.of("p")), Optional.of(5L), Optional.of(true)),
                        "0200" + "01" + SOURCE_HEX + "01010170" + "0105" + "0101"),
                mirror(new MirrorChange.DeleteLink(), "0300"),
                mirror(new MirrorChange.DeleteOrphans(List.of(ID), true), "0c00" + "01" + ID_HEX + "01"),
                mirror(
                        new MirrorChange.CreateMirroredTopics(
                                new Command.CreateTopics(List.of(), PoolPolicy.DEFAULT, false), true),
                        "0400" + "07000001000000" + "01"),
                mirror(new MirrorChange.Sync(new Command.AlterAcls(true, List.of())), "0500" + "1300010000"),
                mirror(
                        new MirrorChange.SetFaults(List.of(new MirrorChange.PartitionFault(ID, 1, "f"))),
                        "0600" + "01" + ID_HEX + "020166"),
                mirror(new MirrorChange.Promote(TopicScope.topic("t"), true), "0700" + "01740001"),
                mirror(new MirrorChange.SetAllStates(7, 2, MirrorState.PROMOTED), "0b00" + "070203"),
                mirror(new MirrorChange.CancelPromotion(TopicScope.ALL), "0800" + "0001"),
                mirror(
                        new MirrorChange.AdvancePromotion(7, 2, Promotion.Phase.DONE, List.of("r")),
                        "0900" + "070203010172"),
                mirror(
                        new MirrorChange.SetTopicStates(7, 2, MirrorState.PROMOTED, List.of(ID)),
                        "0a00" + "07020301" + ID_HEX),
                Arguments.of(new Command.RaiseMetadataVersion((short) 2, true), "0201020100"),
                Arguments.of(new Command.AlterPool(1, 3, Optional.empty()), "0e0001030200"),
                Arguments.of(
                        new Command.RegisterBroker(
                                1,
                                ID,
                                "b",
                                List.of(ID),
                                List.of(new Endpoint("L", "h", 9092)),
                                Optional.of("r"),
                                List.of(new FeatureRange("f", (short) 1, (short) 2)),
                                3),
                        "030001" + ID_HEX + "016201" + ID_HEX + "01014c01688447" + "010172" + "0101660102" + "0600"),
                Arguments.of(new Command.UnfenceBroker(1, 300), "040001ac0200"),
                Arguments.of(new Command.FenceBroker(1, 300), "050001ac0200"),
                Arguments.of(new Command.UnregisterBroker(1), "06000100"),
                Arguments.of(
                        new Command.CreateTopics(
                                List.of(NewTopic.of(ID, "t", 1_000_000, -1, Map.of())), PoolPolicy.DEFAULT, false),
                        "070000010001" + ID_HEX + "0174" + "80897a" + "01" + "000000" + "00"),
                Arguments.of(
                        new Command.DeleteTopics(List.of(Command.TopicRef.of(ID))), "0800" + "0100" + ID_HEX + "00"),
                Arguments.of(
                        new Command.CreatePartitions(List.of(new Command.NewPartitions("t", 3)), true),
                        "09000101" + "017406" + "00"),
                Arguments.of(
                        new Command.AlterConfigs(
                                List.of(new ConfigChange(
                                        (byte) 2, "t", true, List.of(ConfigChange.Operation.set("k", "v")))),
                                false),
                        "0a00" + "0001" + "02017401" + "01" + "00016b017600" + "00"),
                Arguments.of(new Command.AllocateProducerIds(1, 300), "0b0001ac0200"),
                Arguments.of(
                        new Command.AlterShard(1, 300, 2, 3, 4, List.of(new Command.InSyncReplica(1, 300))),
                        "0c0001ac020203040101ac0200"),
                Arguments.of(new Command.ElectLeaders(Command.Election.UNCLEAN, List.of(3)), "0d0001010300"),
                Arguments.of(new Command.AlterPool(1, 3, Optional.of(true)), "0e0001030100"),
                Arguments.of(
                        new Command.MoveShards(List.of(new Command.ShardMove(65_537, List.of(2, 300)))),
                        "1000" + "01818004" + "0202ac02" + "00"),
                schema(new SchemaChange.Register("s", 7, SCHEMA), "0100" + "01730000000000000007" + SCHEMA_HEX),
                schema(
                        new SchemaChange.Import("s", 7, SCHEMA, 2, true),
                        "0200" + "01730000000000000007" + SCHEMA_HEX + "0401"),
                schema(new SchemaChange.Delete("s", 2, true), "0300" + "01730401"),
                schema(new SchemaChange.ForceDelete("s", 2), "0600" + "017304"),
                schema(new SchemaChange.Configure("s", "k", "v", true), "0400" + "017301016b017601"),
                schema(
                        new SchemaChange.Copy(
                                Optional.of(ID),
                                4,
                                List.of(new SchemaCopy("s", 2, true, Optional.of(SCHEMA), List.of(ID), Configs.EMPTY))),
                        "0500" + "01" + ID_HEX + "0801" + "0173040101" + SCHEMA_HEX + "01" + ID_HEX + "00"),
                Arguments.of(new Command.CreateDelegationToken(TOKEN, 300), "1500" + TOKEN_HEX + "ac02" + "00"),
                Arguments.of(
                        new Command.SetDelegationTokenExpiry("i", 1, 2),
                        "1600" + "0169" + "0000000000000001" + "0000000000000002" + "00"),
                Arguments.of(
                        new Command.DeleteDelegationTokens(List.of("i"), 2),
                        "1700" + "010169" + "0000000000000002" + "00"),
                Arguments.of(
                        new Command.RecoverShard(2, 3, 1, List.of(300L, 4L)), "1900" + "020301" + "02ac0204" + "00"),
                Arguments.of(new Command.ReportDisks(2, DISKS, true), "2400" + "02" + DISKS_HEX + "01" + "00"),
                Arguments.of(new Command.ElectReplica(2, 3, 1), "2300" + "020301" + "00"),
                Arguments.of(new Command.CordonBroker(300, true), "1100ac020100"),
                Arguments.of(new Command.DemoteBroker(300, 7, true), "1e00ac02070100"),
                Arguments.of(
                        new Command.AlterShards(
                                1,
                                300,
                                List.of(new Command.InSyncChange(2, 3, 4, List.of(new Command.InSyncReplica(1, 300))))),
                        "1200" + "01ac02" + "01" + "020304" + "0101ac02" + "00"),
                Arguments.of(
                        new Command.AlterAcls(
                                true,
                                List.of(new AclBinding(
                                        new ResourcePattern(ResourceType.TOPIC, "t", PatternType.PREFIXED),
                                        new AccessControlEntry(
                                                "User:a", "*", AclOperation.READ, AclPermissionType.ALLOW)))),
                        "1300" + "0101" + "02010174" + "06557365723a61" + "012a" + "0303" + "00"),
                Arguments.of(
                        new Command.DeleteEmptyTopics(
                                List.of(new Command.EmptyTopic(ID, List.of(new Command.LedShard(300, 7))))),
                        "1400" + "01" + ID_HEX + "01ac0207" + "00"),
                Arguments.of(
                        new Command.AlterControllers(
                                List.of(), List.of(new ControllerImage(2, 1, "h", 9093, 9094, false))),
                        "0f00" + "00" + "0102010168854786470000"));
    }

    /** The enum constants and optional parts that {@link #commands} omits. */
    static Stream<Arguments> commandVariants() {
        return Stream.of(
                Arguments.of(new Command.AlterPool(1, 3, Optional.of(false)), "0e0001030000"),
                Arguments.of(new Command.ElectLeaders(Command.Election.PREFERRED, List.of()), "0d00000000"),
                Arguments.of(new Command.AlterErasure(ERASURE, Optional.empty()), "2000" + ERASURE_HEX + "0000"),
                Arguments.of(new Command.ReportErasures(Erasure.State.STARTING, List.of()), "2100010000"),
                Arguments.of(new Command.ReportErasures(Erasure.State.COMPLETE, List.of()), "2100030000"),
                Arguments.of(new Command.CreatePartitions(List.of(), POLICY, false), "090100" + "0102030000"),
                operation(ConfigChange.Kind.DELETE, "01"),
                operation(ConfigChange.Kind.APPEND, "02"),
                operation(ConfigChange.Kind.SUBTRACT, "03"),
                mirror(MirrorChange.AlterLink.pause(false), "0200" + "0000000100"),
                mirror(new MirrorChange.SetAllStates(7, 2, MirrorState.MIRRORING), "0b00070200"),
                mirror(new MirrorChange.SetAllStates(7, 2, MirrorState.PROMOTING), "0b00070201"),
                mirror(new MirrorChange.AdvancePromotion(7, 2, Promotion.Phase.WAITING, List.of()), "090007020000"),
                mirror(new MirrorChange.AdvancePromotion(7, 2, Promotion.Phase.FENCING, List.of()), "090007020100"),
                schema(new SchemaChange.Copy(Optional.empty(), 4, List.of()), "0500" + "000800"));
    }

    private static Arguments operation(ConfigChange.Kind kind, String hex) {
        ConfigChange change =
                new ConfigChange((byte) 2, "t", false, List.of(new ConfigChange.Operation(kind, "k", "v", "i")));
        return Arguments.of(
                new Command.AlterConfigs(List.of(change), true), "0a0001010201740001" + hex + "016b0176016900");
    }

    @Test
    void deeplyNestedCommandsAreRejectedWithoutRecursion() {
        for (String level : List.of("1800" + ID_HEX + "0500", "1d00" + "0000000000000007" + "00")) {
            byte[] bytes = HexFormat.of().parseHex("00" + ID_HEX + "ac020100" + level.repeat(50_000));
            assertThatThrownBy(() -> ProposalCodec.decode(bytes))
                    .isInstanceOf(MalformedException.class)
                    .hasMessage("a nested command contains another one");
        }
    }

    @ParameterizedTest
    @MethodSource({"commands", "commandVariants"})
    void commandsMatchGoldenBytes(Command command, String hex) {
        Proposal proposal = new Proposal(new RequestId(ID, 300, 299), command);
        byte[] bytes = ProposalCodec.encode(proposal);
        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("00" + ID_HEX + "ac020100" + hex);
        assertThat(ProposalCodec.decode(bytes)).isEqualTo(proposal);
    }

    @Test
    void everyCommandHasGoldenBytes() {
        assertThat(commands()
                        .map(arguments -> arguments.get()[0].getClass().getName())
                        .distinct()
                        .toList())
                .containsExactlyInAnyOrderElementsOf(names(Command.class));
    }

    @Test
    void everyMirrorChangeAndMoveStepHasGoldenBytes() {
        List<String> pinned = new ArrayList<>();
        commands().map(arguments -> arguments.get()[0]).forEach(command -> {
            if (command instanceof Command.Mirror mirror) {
                pinned.add(mirror.change().getClass().getName());
            } else if (command instanceof Command.MovePartitions move) {
                pinned.add(move.steps().get(0).action().getClass().getName());
            }
        });
        assertThat(pinned).containsAll(names(MirrorChange.class)).containsAll(names(MoveStep.Action.class));
    }

    private static List<String> names(Class<?> sealed) {
        return Stream.of(sealed.getPermittedSubclasses()).map(Class::getName).toList();
    }

    @Test
    void resultsMatchGoldenBytes() {
        CommandResult result = new CommandResult(
                Errors.NONE,
                "m",
                300,
                7,
                List.of(new CommandResult.Item(Errors.UNKNOWN_SERVER_ERROR, "", "t", ID, -1, 3)));
        ByteWriter out = new ByteWriter();
        ResultCodec.write(out, result);
        assertThat(HexFormat.of().formatHex(out.toByteArray()))
                .isEqualTo("0000016dac020701" + "01000174" + ID_HEX + "0106" + "00");
        assertThat(ResultCodec.read(new ByteReader(out.toByteArray()))).isEqualTo(result);
    }

    @Test
    void errorNamesUnknownFormat() {
        assertThatThrownBy(() -> MetadataCodecs.readMetadataRecord(new ByteReader(new byte[] {1, 9, 0})))
                .isInstanceOf(UnknownFormatException.class)
                .hasMessageContaining("record of type 1 version 9");
        assertThatThrownBy(() -> MetadataCodecs.readMetadataRecord(new ByteReader(new byte[] {99, 0, 0})))
                .isInstanceOf(UnknownFormatException.class);
    }

    @Test
    void taggedFieldsOfNewerReleasesAreSkipped() {
        ByteReader in = new ByteReader(HexFormat.of().parseHex("040001" + "02" + "05026162" + "0700"));
        assertThat(MetadataCodecs.readMetadataRecord(in)).isEqualTo(new MetadataRecord.BrokerUnfenced(1));
        in.expectEnd();
    }

    @Test
    void randomBytesCauseOnlyMalformedErrors() {
        Random random = new Random(1);
        List<byte[]> good = commands()
                .map(arguments -> ProposalCodec.encode(new Proposal(
                        new RequestId(ID, 1, 0), (Command) arguments.get()[0])))
                .toList();
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = good.get(random.nextInt(good.size())).clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                ProposalCodec.decode(bytes);
            } catch (MalformedException expected) {
                assertThat(expected.getMessage()).isNotEmpty();
            }
        }
    }
}
