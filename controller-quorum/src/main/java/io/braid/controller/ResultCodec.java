package io.braid.controller;

import static io.braid.controller.Codec.SINT32;
import static io.braid.controller.Codec.SINT64;
import static io.braid.controller.Codec.STRING;
import static io.braid.controller.Codec.UUID;
import static io.braid.controller.Codec.VARLONG;
import static io.braid.controller.Codec.record;

import io.braid.controller.CommandResult.Item;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The binary format of command results, in snapshots and in responses to brokers.
 *
 * <p>A result is: version varint = 0, error code signed, message string, metadata version varlong, value varlong, list
 * of (error signed, message string, name string, id uuid, partitions signed, replication factor signed), tagged
 * fields.
 */
public final class ResultCodec {
    private static final int VERSION = 0;
    private static final Codec<Errors> ERROR =
            SINT64.as(code -> Errors.forCode(code.shortValue()), error -> (long) error.code());
    private static final Codec<Item> ITEM = record(Item.class, ERROR, STRING, STRING, UUID, SINT32, SINT32);
    private static final Codec<CommandResult> RESULT =
            record(CommandResult.class, ERROR, STRING, VARLONG, VARLONG, ITEM.list());

    private ResultCodec() {}

    public static void write(ByteWriter out, CommandResult result) {
        out.writeVarint(VERSION);
        RESULT.write(out, result);
        out.writeNoTaggedFields();
    }

    /**
     * Reads a result.
     *
     * @throws MalformedException if the bytes are not a result
     */
    public static CommandResult read(ByteReader in) {
        int version = in.readVarint();
        if (version != VERSION) {
            throw new UnknownFormatException("result", 0, version);
        }
        CommandResult result = RESULT.read(in);
        in.skipTaggedFields();
        return result;
    }
}
