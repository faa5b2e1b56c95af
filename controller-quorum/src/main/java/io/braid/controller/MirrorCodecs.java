package io.braid.controller;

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
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The binary formats of links and of their changes, as described in docs/internals/on-disk-format.md. */
public final class MirrorCodecs {
    static final Formats<MirrorChange> CHANGES = new Formats<MirrorChange>("mirror change")
            .add(
                    1,
                    CreateLink.class,
                    (out, c) -> {
                        out.writeString(c.name());
                        writeSource(out, c.source());
                        writeStrings(out, c.prefixes());
                        out.writeVarlong(c.bytesPerSecond());
                    },
                    in -> new CreateLink(in.readString(), readSource(in), readStrings(in), in.readVarlong()))
            .add(
                    2,
                    AlterLink.class,
                    (out, c) -> {
                        writeOptional(out, c.source(), MirrorCodecs::writeSource);
                        writeOptional(out, c.prefixes(), MirrorCodecs::writeStrings);
                        writeOptional(out, c.bytesPerSecond(), ByteWriter::writeVarlong);
                        writeOptional(out, c.paused(), ByteWriter::writeBoolean);
                    },
                    in -> new AlterLink(
                            readOptional(in, MirrorCodecs::readSource),
                            readOptional(in, MirrorCodecs::readStrings),
                            readOptional(in, ByteReader::readVarlong),
                            readOptional(in, ByteReader::readBoolean)))
            .add(3, DeleteLink.class, (out, c) -> {}, in -> new DeleteLink())
            .add(
                    12,
                    MirrorChange.DeleteOrphans.class,
                    (out, c) -> {
                        out.writeList(c.topicIds(), ByteWriter::writeUuid);
                        out.writeBoolean(c.nextGeneration());
                    },
                    in -> new MirrorChange.DeleteOrphans(in.readList(ByteReader::readUuid), in.readBoolean()))
            .add(
                    4,
                    CreateMirroredTopics.class,
                    (out, c) -> {
                        CommandCodec.writeNested(out, c.create());
                        out.writeBoolean(c.sourceIds());
                    },
                    in -> {
                        if (CommandCodec.readNested(in) instanceof Command.CreateTopics create) {
                            return new CreateMirroredTopics(create, in.readBoolean());
                        }
                        throw new IllegalArgumentException("the nested command is not CreateTopics");
                    })
            .add(
                    5,
                    Sync.class,
                    (out, c) -> CommandCodec.writeNested(out, c.command()),
                    in -> new Sync(CommandCodec.readNested(in)))
            .add(
                    6,
                    SetFaults.class,
                    (out, c) -> out.writeList(c.faults(), (to, fault) -> {
                        to.writeUuid(fault.topicId());
                        to.writeSigned(fault.partition());
                        to.writeString(fault.reason());
                    }),
                    in -> new SetFaults(in.readList(
                            from -> new PartitionFault(from.readUuid(), from.readSignedInt(), from.readString()))))
            .add(
                    7,
                    Promote.class,
                    (out, c) -> {
                        writeScope(out, c.scope());
                        out.writeBoolean(c.force());
                    },
                    in -> new Promote(readScope(in), in.readBoolean()))
            .add(
                    8,
                    CancelPromotion.class,
                    (out, c) -> writeScope(out, c.scope()),
                    in -> new CancelPromotion(readScope(in)))
            .add(
                    9,
                    AdvancePromotion.class,
                    (out, c) -> {
                        out.writeVarlong(c.promotionId());
                        out.writeVarint(c.step());
                        out.writeByte(c.phase().id());
                        writeStrings(out, c.report());
                    },
                    in -> new AdvancePromotion(
                            in.readVarlong(), in.readVarint(), Promotion.Phase.of(in.readByte()), readStrings(in)))
            .add(
                    10,
                    SetTopicStates.class,
                    (out, c) -> {
                        out.writeVarlong(c.promotionId());
                        out.writeVarint(c.step());
                        out.writeByte(c.state().id());
                        out.writeList(c.topicIds(), ByteWriter::writeUuid);
                    },
                    in -> new SetTopicStates(
                            in.readVarlong(),
                            in.readVarint(),
                            MirrorState.of(in.readByte()),
                            in.readList(ByteReader::readUuid)))
            .add(
                    11,
                    MirrorChange.SetAllStates.class,
                    (out, c) -> {
                        out.writeVarlong(c.promotionId());
                        out.writeVarint(c.step());
                        out.writeByte(c.state().id());
                    },
                    in -> new MirrorChange.SetAllStates(
                            in.readVarlong(), in.readVarint(), MirrorState.of(in.readByte())));

    private MirrorCodecs() {}

    static void writeLink(ByteWriter out, MirrorLink link) {
        out.writeUuid(link.id());
        out.writeString(link.name());
        writeSource(out, link.source());
        writeStrings(out, link.prefixes());
        out.writeVarlong(link.bytesPerSecond());
        out.writeBoolean(link.paused());
        out.writeVarint(link.generation());
        out.writeList(link.promoted().scopes(), MirrorCodecs::writeScope);
        out.writeList(link.promotions(), MirrorCodecs::writePromotion);
    }

    static MirrorLink readLink(ByteReader in) {
        return new MirrorLink(
                in.readUuid(),
                in.readString(),
                readSource(in),
                readStrings(in),
                in.readVarlong(),
                in.readBoolean(),
                in.readVarint(),
                new TopicScopes(in.readList(MirrorCodecs::readScope)),
                in.readList(MirrorCodecs::readPromotion));
    }

    static void writeMirror(ByteWriter out, TopicMirror mirror) {
        out.writeUuid(mirror.linkId());
        out.writeString(mirror.link());
        out.writeByte(mirror.state().id());
        out.writeUuid(mirror.idMask());
        out.writeList(mirror.faults(), (to, fault) -> {
            to.writeSigned(fault.partition());
            to.writeString(fault.reason());
        });
    }

    static TopicMirror readMirror(ByteReader in) {
        return new TopicMirror(
                in.readUuid(),
                in.readString(),
                MirrorState.of(in.readByte()),
                in.readUuid(),
                in.readList(from -> new TopicMirror.Fault(from.readSignedInt(), from.readString())));
    }

    public static void writePromotion(ByteWriter out, Promotion promotion) {
        out.writeVarlong(promotion.id());
        writeScope(out, promotion.scope());
        out.writeBoolean(promotion.forced());
        out.writeByte(promotion.phase().id());
        out.writeVarint(promotion.step());
        writeStrings(out, promotion.report());
    }

    public static Promotion readPromotion(ByteReader in) {
        return new Promotion(
                in.readVarlong(),
                readScope(in),
                in.readBoolean(),
                Promotion.Phase.of(in.readByte()),
                in.readVarint(),
                readStrings(in));
    }

    public static void writeScope(ByteWriter out, TopicScope scope) {
        out.writeString(scope.name());
        out.writeBoolean(scope.prefixed());
    }

    public static TopicScope readScope(ByteReader in) {
        return new TopicScope(in.readString(), in.readBoolean());
    }

    private static void writeSource(ByteWriter out, MirrorSource source) {
        out.writeString(source.bootstrapServers());
        FieldCodecs.writeConfigs(out, source.settings().reveal());
        out.writeString(source.clusterId());
    }

    private static MirrorSource readSource(ByteReader in) {
        return new MirrorSource(in.readString(), SecretSettings.of(FieldCodecs.readConfigs(in)), in.readString());
    }

    public static void writeStrings(ByteWriter out, List<String> strings) {
        out.writeList(strings, ByteWriter::writeString);
    }

    public static List<String> readStrings(ByteReader in) {
        return in.readList(ByteReader::readString);
    }

    public static <T> void writeOptional(ByteWriter out, Optional<T> value, BiConsumer<ByteWriter, T> write) {
        out.writeBoolean(value.isPresent());
        value.ifPresent(present -> write.accept(out, present));
    }

    public static <T> Optional<T> readOptional(ByteReader in, Function<ByteReader, T> read) {
        return in.readBoolean() ? Optional.of(read.apply(in)) : Optional.empty();
    }
}
