package io.braid.controller;

import static io.braid.controller.Codec.BOOL;
import static io.braid.controller.Codec.INT64;
import static io.braid.controller.Codec.STRING;
import static io.braid.controller.Codec.VARINT;
import static io.braid.controller.Codec.VARLONG;
import static io.braid.controller.Codec.record;

import io.braid.image.Restore;
import io.braid.image.Restore.Phase;
import io.braid.image.RestoreProgress;
import io.braid.image.RestoreSpec;
import io.braid.protocol.message.MalformedException;
import java.util.List;

/**
 * The binary formats of restores. docs/internals/on-disk-format.md defines the primitives.
 *
 * <pre>
 * restore   id long, request, point string, driver varint, phase varint, progress, error string
 * request   name string, prefixed bool, new name string, shards list of varint, groups bool,
 *           on conflict varint (0 fail, 1 skip, 2 replace)
 * phase     0 creating, 1 copying, 2 done, 3 canceling, 4 canceled; from level 16, 5 swapping and 6 filling
 * progress  topics, skipped topics, finished shards and shards as varints; copied bytes, downloaded bytes, offsets and
 *           omissions as varlongs; list of strings
 * </pre>
 *
 * <p>{@code Restore.idFor} defines the ids of the topics that a restore creates, and {@code Restore.twinOf} those of
 * its staged topics.
 */
public final class RestoreCodecs {
    public static final Codec<RestoreSpec> SPEC = record(
            RestoreSpec.class,
            MirrorCodecs.SCOPE,
            STRING,
            VARINT.list(),
            BOOL,
            oneOf(List.of(RestoreSpec.OnConflict.values())));
    private static final Codec<RestoreProgress> PROGRESS = record(
            RestoreProgress.class, VARINT, VARINT, VARINT, VARINT, VARLONG, VARLONG, VARLONG, VARLONG, STRING.list());
    private static final Codec<Phase> PHASE = oneOf(List.of(
            Phase.CREATING, Phase.COPYING, Phase.DONE, Phase.CANCELING, Phase.CANCELED, Phase.SWAPPING, Phase.FILLING));
    public static final Codec<Restore> RESTORE =
            record(Restore.class, INT64, SPEC, STRING, VARINT, PHASE, PROGRESS, STRING);

    private RestoreCodecs() {}

    /** Encodes a constant as its index. */
    static <T> Codec<T> oneOf(List<T> values) {
        return VARINT.as(
                index -> {
                    if (index < 0 || index >= values.size()) {
                        throw new MalformedException(index + " is not the number of one of " + values);
                    }
                    return values.get(index);
                },
                values::indexOf);
    }
}
