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

/** The binary formats of links and of their changes, as described in docs/internals/on-disk-format.md. */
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
