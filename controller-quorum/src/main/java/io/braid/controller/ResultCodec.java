package io.braid.controller;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.UnknownFormatException;

/**
 * The binary format of command results, in snapshots and in responses to brokers.
 *
 * <p>A result is: version varint = 0, the ResultFields of Command.schema, tagged fields.
 */
public final class ResultCodec {
    private static final int VERSION = 0;

    private ResultCodec() {}

    public static void write(ByteWriter out, CommandResult result) {
        out.writeVarint(VERSION);
        CommandCodecs.writeResultFields(out, result);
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
        CommandResult result = CommandCodecs.readResultFields(in);
        in.skipTaggedFields();
        return result;
    }
}
