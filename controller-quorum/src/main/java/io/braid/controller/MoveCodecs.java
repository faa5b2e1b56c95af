package io.braid.controller;

import io.braid.image.Location;
import io.braid.image.Relocation;
import io.braid.image.Relocation.Leftover;
import io.braid.image.Relocation.Move;
import io.braid.image.Relocations;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import java.util.Optional;

/** The binary formats of partition moves and explicit assignments, as described in docs/internals/on-disk-format.md. */
final class MoveCodecs {
    private static final Formats<MoveStep.Action> ACTIONS = new Formats<MoveStep.Action>("move step")
            .add(
                    1,
                    MoveStep.ToShard.class,
                    (out, a) -> {
                        out.writeVarint(a.shardId());
                        out.writeBoolean(a.automatic());
                    },
                    in -> new MoveStep.ToShard(in.readVarint(), in.readBoolean()))
            .add(
                    2,
                    MoveStep.ToReplicas.class,
                    (out, a) -> writeReplicas(out, a.replicas()),
                    in -> new MoveStep.ToReplicas(readReplicas(in)))
            .add(3, MoveStep.Cancel.class, (out, a) -> {}, in -> new MoveStep.Cancel())
            .add(
                    4,
                    MoveStep.Begin.class,
                    (out, a) -> {
                        writeLocation(out, a.source());
                        out.writeSigned(a.sourceEpoch());
                        writeLocation(out, a.replaced());
                    },
                    in -> new MoveStep.Begin(readLocation(in), in.readSignedInt(), readLocation(in)))
            .add(
                    5,
                    MoveStep.Switch.class,
                    (out, a) -> {
                        writeLocation(out, a.target());
                        out.writeSigned(a.targetEpoch());
                        out.writeVarlong(a.endOffset());
                    },
                    in -> new MoveStep.Switch(readLocation(in), in.readSignedInt(), in.readVarlong()))
            .add(6, MoveStep.ForgetViews.class, (out, a) -> {}, in -> new MoveStep.ForgetViews())
            .add(
                    7,
                    MoveStep.Release.class,
                    (out, a) -> writeLocation(out, a.leftover()),
                    in -> new MoveStep.Release(readLocation(in)))
            .add(
                    8,
                    MoveStep.ToReplicationFactor.class,
                    (out, a) -> out.writeSigned(a.factor()),
                    in -> new MoveStep.ToReplicationFactor(in.readSignedInt()));

    private MoveCodecs() {}

    static void writeMove(ByteWriter out, Command.MovePartitions command) {
        out.writeList(command.steps(), MoveCodecs::writeStep);
        writePolicy(out, command.policy());
    }

    static Command.MovePartitions readMove(ByteReader in) {
        return new Command.MovePartitions(in.readList(MoveCodecs::readStep), readPolicy(in));
    }

    static void writeCreate(ByteWriter out, Command.CreateTopics command) {
        out.writeList(command.topics(), (to, topic) -> {
            CommandCodec.writeTopic(to, topic);
            to.writeList(topic.assignment(), MoveCodecs::writeReplicas);
        });
        writePolicy(out, command.policy());
        out.writeBoolean(command.validateOnly());
    }

    static Command.CreateTopics readCreate(ByteReader in) {
        return new Command.CreateTopics(
                in.readList(
                        from -> CommandCodec.readTopic(from).withAssignment(from.readList(MoveCodecs::readReplicas))),
                readPolicy(in),
                in.readBoolean());
    }

    static void writeGrow(ByteWriter out, Command.CreatePartitions command) {
        out.writeList(command.topics(), (to, topic) -> {
            to.writeString(topic.topic());
            to.writeSigned(topic.partitionCount());
            to.writeList(topic.assignment(), MoveCodecs::writeReplicas);
        });
        writePolicy(out, command.policy());
        out.writeBoolean(command.validateOnly());
    }

    static Command.CreatePartitions readGrow(ByteReader in) {
        return new Command.CreatePartitions(
                in.readList(from -> new Command.NewPartitions(
                        from.readString(), from.readSignedInt(), from.readList(MoveCodecs::readReplicas))),
                readPolicy(in),
                in.readBoolean());
    }

    private static void writePolicy(ByteWriter out, PoolPolicy policy) {
        out.writeVarint(policy.shardsPerPool());
        out.writeVarint(policy.minBrokers());
        out.writeVarint(policy.maxPinnedShards());
    }

    private static PoolPolicy readPolicy(ByteReader in) {
        return new PoolPolicy(in.readVarint(), in.readVarint(), in.readVarint());
    }

    private static void writeStep(ByteWriter out, MoveStep step) {
        out.writeUuid(step.topicId());
        out.writeSigned(step.partition());
        ACTIONS.write(out, step.action());
    }

    private static MoveStep readStep(ByteReader in) {
        return new MoveStep(in.readUuid(), in.readSignedInt(), ACTIONS.read(in));
    }

    private static void writeReplicas(ByteWriter out, List<Integer> replicas) {
        out.writeList(replicas, (to, id) -> to.writeSigned(id));
    }

    private static List<Integer> readReplicas(ByteReader in) {
        return in.readList(ByteReader::readSignedInt);
    }

    static void writeRelocations(ByteWriter out, Relocations relocations) {
        out.writeList(relocations.sorted(), MoveCodecs::writeRelocation);
        out.writeVarint(relocations.nextStoredAs());
    }

    static Relocations readRelocations(ByteReader in) {
        return Relocations.NONE.with(in.readList(MoveCodecs::readRelocation), in.readVarint());
    }

    static void writeRelocation(ByteWriter out, Relocation relocation) {
        out.writeVarint(relocation.partition());
        writeLocation(out, relocation.home());
        out.writeVarint(relocation.epochOffset());
        out.writeVarlong(relocation.viewFrom());
        out.writeBoolean(relocation.move().isPresent());
        relocation.move().ifPresent(move -> {
            writeLocation(out, move.target());
            out.writeSigned(move.sourceEpoch());
            out.writeBoolean(move.automatic());
        });
        out.writeList(relocation.leftovers(), (to, leftover) -> {
            writeLocation(to, leftover.location());
            to.writeVarlong(leftover.viewFrom());
        });
    }

    static Relocation readRelocation(ByteReader in) {
        return new Relocation(
                in.readVarint(),
                readLocation(in),
                in.readVarint(),
                in.readVarlong(),
                in.readBoolean()
                        ? Optional.of(new Move(readLocation(in), in.readSignedInt(), in.readBoolean()))
                        : Optional.empty(),
                in.readList(from -> new Leftover(readLocation(from), from.readVarlong())));
    }

    private static void writeLocation(ByteWriter out, Location location) {
        out.writeVarint(location.shardId());
        out.writeSigned(location.storedAs());
    }

    private static Location readLocation(ByteReader in) {
        return new Location(in.readVarint(), in.readSignedInt());
    }
}
