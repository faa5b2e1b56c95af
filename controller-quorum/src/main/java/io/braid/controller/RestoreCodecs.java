package io.braid.controller;

import io.braid.image.Restore;
import io.braid.image.RestoreProgress;
import io.braid.image.RestoreSpec;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** The binary formats of restores, as described in docs/internals/on-disk-format.md. */
public final class RestoreCodecs {
    private static final List<Restore.Phase> PHASES = List.of(Restore.Phase.values());
    private static final List<RestoreSpec.OnConflict> ON_CONFLICT = List.of(RestoreSpec.OnConflict.values());

    private RestoreCodecs() {}

    public static void write(ByteWriter out, Restore restore) {
        out.writeLong(restore.id());
        writeSpec(out, restore.spec());
        out.writeString(restore.point());
        out.writeVarint(restore.driver());
        out.writeVarint(PHASES.indexOf(restore.phase()));
        writeProgress(out, restore.progress());
        out.writeString(restore.error());
    }

    public static Restore read(ByteReader in) {
        return new Restore(
                in.readLong(),
                readSpec(in),
                in.readString(),
                in.readVarint(),
                readOneOf(in, PHASES),
                readProgress(in),
                in.readString());
    }

    public static void writeSpec(ByteWriter out, RestoreSpec spec) {
        MirrorCodecs.writeScope(out, spec.scope());
        out.writeString(spec.target());
        out.writeList(spec.shards(), ByteWriter::writeVarint);
        out.writeBoolean(spec.groups());
        out.writeVarint(ON_CONFLICT.indexOf(spec.onConflict()));
    }

    public static RestoreSpec readSpec(ByteReader in) {
        return new RestoreSpec(
                MirrorCodecs.readScope(in),
                in.readString(),
                in.readList(ByteReader::readVarint),
                in.readBoolean(),
                readOneOf(in, ON_CONFLICT));
    }

    private static void writeProgress(ByteWriter out, RestoreProgress progress) {
        out.writeVarint(progress.topics());
        out.writeVarint(progress.skippedTopics());
        out.writeVarint(progress.shardsDone());
        out.writeVarint(progress.shards());
        out.writeVarlong(progress.copiedBytes());
        out.writeVarlong(progress.downloadedBytes());
        out.writeVarlong(progress.groupOffsets());
        out.writeVarlong(progress.omissions());
        MirrorCodecs.writeStrings(out, progress.examples());
    }

    private static RestoreProgress readProgress(ByteReader in) {
        return new RestoreProgress(
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarlong(),
                in.readVarlong(),
                in.readVarlong(),
                in.readVarlong(),
                MirrorCodecs.readStrings(in));
    }

    static void writeAlter(ByteWriter out, Command.AlterRestore command) {
        write(out, command.restore());
        out.writeSigned(command.previousDriver());
    }

    static Command.AlterRestore readAlter(ByteReader in) {
        return new Command.AlterRestore(read(in), in.readSignedInt());
    }

    static void writeCreate(ByteWriter out, Command.CreateRestoredTopics command) {
        out.writeLong(command.restoreId());
        out.writeList(command.replaced(), ByteWriter::writeUuid);
        CommandCodec.writeNested(out, command.create());
    }

    static Command.CreateRestoredTopics readCreate(ByteReader in) {
        long id = in.readLong();
        List<Uuid> replaced = in.readList(ByteReader::readUuid);
        if (CommandCodec.readNested(in) instanceof Command.CreateTopics create) {
            return new Command.CreateRestoredTopics(id, replaced, create);
        }
        throw new MalformedException("the nested command is not CreateTopics");
    }

    private static <T> T readOneOf(ByteReader in, List<T> values) {
        int index = in.readVarint();
        if (index >= values.size()) {
            throw new MalformedException(index + " is not the number of one of " + values);
        }
        return values.get(index);
    }
}
