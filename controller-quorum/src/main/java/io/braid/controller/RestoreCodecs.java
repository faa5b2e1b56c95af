package io.braid.controller;

import static io.braid.controller.Codec.BOOL;
import static io.braid.controller.Codec.INT64;
import static io.braid.controller.Codec.STRING;
import static io.braid.controller.Codec.VARINT;
import static io.braid.controller.Codec.VARLONG;
import static io.braid.controller.Codec.record;

import io.braid.image.Restore;
import io.braid.image.RestoreProgress;
import io.braid.image.RestoreSpec;
import io.braid.protocol.message.MalformedException;
import java.util.List;

/** The binary formats of restores, as described in docs/internals/on-disk-format.md. */
public final class RestoreCodecs {
    public static final Codec<RestoreSpec> SPEC = record(
            RestoreSpec.class, MirrorCodecs.SCOPE, STRING, VARINT.list(), BOOL, oneOf(RestoreSpec.OnConflict.values()));
    private static final Codec<RestoreProgress> PROGRESS = record(
            RestoreProgress.class, VARINT, VARINT, VARINT, VARINT, VARLONG, VARLONG, VARLONG, VARLONG, STRING.list());
    public static final Codec<Restore> RESTORE =
            record(Restore.class, INT64, SPEC, STRING, VARINT, oneOf(Restore.Phase.values()), PROGRESS, STRING);

    private RestoreCodecs() {}

    /** Encodes a constant as its index. */
    private static <T> Codec<T> oneOf(T[] constants) {
        List<T> values = List.of(constants);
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
