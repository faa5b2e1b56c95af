package io.braid.controller;

import static io.braid.controller.Codec.BOOL;
import static io.braid.controller.Codec.SINT32;
import static io.braid.controller.Codec.STRING;
import static io.braid.controller.Codec.UUID;
import static io.braid.controller.Codec.VARINT;
import static io.braid.controller.Codec.VARLONG;
import static io.braid.controller.Codec.byId;
import static io.braid.controller.Codec.record;

import io.braid.controller.MirrorChange.AdvancePromotion;
import io.braid.controller.MirrorChange.AlterLink;
import io.braid.controller.MirrorChange.CancelPromotion;
import io.braid.controller.MirrorChange.CreateLink;
import io.braid.controller.MirrorChange.CreateMirroredTopics;
import io.braid.controller.MirrorChange.DeleteLink;
import io.braid.controller.MirrorChange.PartitionFault;
import io.braid.controller.MirrorChange.Promote;
import io.braid.controller.MirrorChange.SetFaults;
import io.braid.controller.MirrorChange.SetTopicStates;
import io.braid.controller.MirrorChange.Sync;
import io.braid.image.MirrorLink;
import io.braid.image.MirrorSource;
import io.braid.image.MirrorState;
import io.braid.image.Promotion;
import io.braid.image.SecretSettings;
import io.braid.image.TopicMirror;
import io.braid.image.TopicScope;
import io.braid.image.TopicScopes;

/**
 * The binary formats of links and of their changes. docs/internals/on-disk-format.md defines the primitives.
 *
 * <pre>
 * Value                           Fields
 * Link                            id uuid, name string, source, list of prefixes, bytes per second varlong, paused
 *                                   bool, generation varint, list of promoted scopes, list of promotions
 * Source                          bootstrap servers string, client settings as a list of (key, value), unencrypted;
 *                                   cluster id string
 * Scope                           name string, prefixed bool
 * Promotion                       id varlong, scope, forced bool, phase byte (0 waiting, 1 fencing, 2 finishing, 3
 *                                   done), step varint, list of report lines
 * Mirror state                    link id uuid, link name string, state byte (0 mirroring, 2 stopping, 3 promoted), id
 *                                   mask uuid, list of (partition signed, fault string)
 * Change 1, CreateLink            name string, source, list of prefixes, bytes per second varlong
 * Change 2, AlterLink             source, prefixes, bytes per second and paused, each preceded by a bool and omitted
 *                                   if it is false
 * Change 3, DeleteLink            None
 * Change 4, CreateMirroredTopics  a CreateTopics command, source ids bool
 * Change 5, Sync                  a CreatePartitions, AlterConfigs, AlterAcls or CreateTopics command
 * Change 6, SetFaults             list of (topic id uuid, partition signed, fault string)
 * Change 7, Promote               scope, force bool
 * Change 8, CancelPromotion       scope
 * Change 9, AdvancePromotion      promotion id varlong, step varint, phase byte, list of report lines
 * Change 10, SetTopicStates       promotion id varlong, step varint, state byte, list of topic ids
 * Change 11, SetAllStates         promotion id varlong, step varint, state byte. Level 15
 * Change 12, DeleteOrphans        list of topic ids, next generation bool. Level 15
 * </pre>
 */
public final class MirrorCodecs {
    static final Codec<MirrorState> STATE = byId(MirrorState::id, MirrorState::of);
    private static final Codec<Promotion.Phase> PHASE = byId(Promotion.Phase::id, Promotion.Phase::of);
    private static final Codec<MirrorSource> SOURCE = record(
            MirrorSource.class, STRING, FieldCodecs.CONFIGS.as(SecretSettings::of, SecretSettings::reveal), STRING);
    public static final Codec<TopicScope> SCOPE = record(TopicScope.class, STRING, BOOL);
    public static final Codec<Promotion> PROMOTION =
            record(Promotion.class, VARLONG, SCOPE, BOOL, PHASE, VARINT, STRING.list());
    static final Codec<MirrorLink> LINK = record(
            MirrorLink.class,
            UUID,
            STRING,
            SOURCE,
            STRING.list(),
            VARLONG,
            BOOL,
            VARINT,
            record(TopicScopes.class, SCOPE.list()),
            PROMOTION.list());
    static final Codec<TopicMirror> MIRROR = record(
            TopicMirror.class,
            UUID,
            STRING,
            STATE,
            UUID,
            record(TopicMirror.Fault.class, SINT32, STRING).list());
    private static final Codec<PartitionFault> FAULT = record(PartitionFault.class, UUID, SINT32, STRING);

    static final Codec<MirrorChange> CHANGE = new Formats<MirrorChange>("mirror change")
            .add(1, CreateLink.class, STRING, SOURCE, STRING.list(), VARLONG)
            .add(2, AlterLink.class, SOURCE.optional(), STRING.list().optional(), VARLONG.optional(), BOOL.optional())
            .add(3, DeleteLink.class)
            .add(4, CreateMirroredTopics.class, FieldCodecs.nestedCreate(IllegalArgumentException::new), BOOL)
            .add(5, Sync.class, FieldCodecs.NESTED)
            .add(6, SetFaults.class, FAULT.list())
            .add(7, Promote.class, SCOPE, BOOL)
            .add(8, CancelPromotion.class, SCOPE)
            .add(9, AdvancePromotion.class, VARLONG, VARINT, PHASE, STRING.list())
            .add(10, SetTopicStates.class, VARLONG, VARINT, STATE, UUID.list())
            .add(11, MirrorChange.SetAllStates.class, VARLONG, VARINT, STATE)
            .add(12, MirrorChange.DeleteOrphans.class, UUID.list(), BOOL)
            .codec();

    private MirrorCodecs() {}
}
