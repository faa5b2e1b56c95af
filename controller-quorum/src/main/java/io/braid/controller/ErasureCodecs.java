package io.braid.controller;

import static io.braid.controller.Codec.BOOL;
import static io.braid.controller.Codec.INT64;
import static io.braid.controller.Codec.STRING;
import static io.braid.controller.Codec.UUID;
import static io.braid.controller.Codec.VARINT;
import static io.braid.controller.Codec.VARLONG;
import static io.braid.controller.Codec.record;

import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureStep;
import io.braid.image.ErasureTarget;
import io.braid.image.MetadataRecord.ErasureProgressed;
import io.braid.image.Standby;
import java.util.List;

/**
 * The binary formats of erasures. docs/internals/on-disk-format.md defines the primitives.
 *
 * <pre>
 * erasure  request, origin, state, version varlong, salt uuid, list of hash uuid, list of targets, list of steps
 * request  id int64, name string, prefixed bool, key count varint, user string, request time and deadline int64
 * origin   link id uuid, source version varlong, start time int64, restored bool
 * state    varint: 0 waiting, 1 starting, 2 running, 3 complete, 4 canceled
 * target   kind varint (0 keys, 1 dead letters, 2 copy), name string, id uuid, list of (partition varint, end varlong)
 * step     location string, end time int64, obstacle string
 * report   id int64, list of steps, complete bool
 * standby  link id uuid, location string, list of (name string, prefixed bool)
 * </pre>
 */
public final class ErasureCodecs {
    static final Codec<Erasure.State> STATE = RestoreCodecs.oneOf(List.of(Erasure.State.values()));
    static final Codec<ErasureStep> STEP = record(ErasureStep.class, STRING, INT64, STRING);
    static final Codec<ErasureProgressed> REPORT = record(ErasureProgressed.class, INT64, STEP.list(), BOOL);
    static final Codec<Standby> STANDBY = record(Standby.class, UUID, STRING, MirrorCodecs.SCOPE.list());

    private static final Codec<ErasureTarget> TARGET = record(
            ErasureTarget.class,
            RestoreCodecs.oneOf(List.of(ErasureTarget.Kind.values())),
            STRING,
            UUID,
            record(ErasureTarget.End.class, VARINT, VARLONG).list());

    public static final Codec<Erasure> ERASURE = record(
            Erasure.class,
            record(Erasure.Request.class, INT64, MirrorCodecs.SCOPE, VARINT, STRING, INT64, INT64),
            record(Erasure.Origin.class, UUID, VARLONG, INT64, BOOL),
            STATE,
            VARLONG,
            record(ErasedKeys.class, UUID, UUID.list()),
            TARGET.list(),
            STEP.list());

    private ErasureCodecs() {}
}
