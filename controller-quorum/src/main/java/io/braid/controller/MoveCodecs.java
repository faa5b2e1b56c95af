package io.braid.controller;

import static io.braid.controller.Codec.BOOL;
import static io.braid.controller.Codec.SINT32;
import static io.braid.controller.Codec.UUID;
import static io.braid.controller.Codec.VARINT;
import static io.braid.controller.Codec.VARLONG;
import static io.braid.controller.Codec.record;

import io.braid.image.Location;
import io.braid.image.Relocation;
import io.braid.image.Relocation.Leftover;
import io.braid.image.Relocation.Move;
import io.braid.image.Relocations;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/**
 * The binary formats of partition moves. docs/internals/on-disk-format.md defines the primitives.
 *
 * <pre>
 * Value                             Fields
 * Policy                            shards per pool, minimum brokers, maximum pinned shards: varints
 * Assignment                        list of replica lists, each a list of signed; empty if there is none
 * Location                          shard id varint, stored number signed (-1: not begun)
 * Relocations                       list of relocations, next stored number varint
 * Relocation                        partition varint, home location, epoch offset varint, first viewed offset varlong,
 *                                     move (bool; if true, target location, source epoch signed, automatic bool),
 *                                     leftovers list of (location, first viewed offset varlong; 2^63 - 1: none)
 * Action 1, ToShard                 shard id varint, automatic bool
 * Action 2, ToReplicas              list of signed
 * Action 3, Cancel; action 6,       None
 *   ForgetViews
 * Action 4, Begin                   source location, source epoch signed, replaced location
 * Action 5, Switch                  target location, target epoch signed, end offset varlong
 * Action 7, Release                 location
 * Action 8, ToReplicationFactor     signed
 * </pre>
 */
final class MoveCodecs {
    private static final Codec<Location> LOCATION = record(Location.class, VARINT, SINT32);
    private static final Formats<MoveStep.Action> ACTIONS = new Formats<MoveStep.Action>("move step")
            .add(1, MoveStep.ToShard.class, VARINT, BOOL)
            .add(2, MoveStep.ToReplicas.class, SINT32.list())
            .add(3, MoveStep.Cancel.class)
            .add(4, MoveStep.Begin.class, LOCATION, SINT32, LOCATION)
            .add(5, MoveStep.Switch.class, LOCATION, SINT32, VARLONG)
            .add(6, MoveStep.ForgetViews.class)
            .add(7, MoveStep.Release.class, LOCATION)
            .add(8, MoveStep.ToReplicationFactor.class, SINT32);

    static final Codec<MoveStep> STEP = record(MoveStep.class, UUID, SINT32, ACTIONS.codec());
    static final Codec<Relocation> RELOCATION = record(
            Relocation.class,
            VARINT,
            LOCATION,
            VARINT,
            VARLONG,
            record(Move.class, LOCATION, SINT32, BOOL).optional(),
            record(Leftover.class, LOCATION, VARLONG).list());

    private MoveCodecs() {}

    static void writeRelocations(ByteWriter out, Relocations relocations) {
        out.writeList(relocations.sorted(), RELOCATION::write);
        out.writeVarint(relocations.nextStoredAs());
    }

    static Relocations readRelocations(ByteReader in) {
        return Relocations.NONE.with(in.readList(RELOCATION::read), in.readVarint());
    }
}
