package io.braid.image;

import io.braid.image.config.Configs;
import io.braid.image.placement.Placements;
import io.braid.image.placement.Relocations;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.HashMap;
import java.util.Map;

/** Encodes the types of Image.schema that are not plain records. Stateless. */
final class ImageFields {
    private ImageFields() {}

    static void writeConfigs(ByteWriter out, Configs configs) {
        out.writeVarint(configs.size());
        configs.forEach((key, value) -> {
            out.writeString(key);
            out.writeString(value);
        });
    }

    static Configs readConfigs(ByteReader in) {
        int count = in.readVarint();
        if (count < 0 || count > in.remaining()) {
            throw new MalformedException("config count " + count + " exceeds the remaining bytes");
        }
        if (count == 0) {
            return Configs.EMPTY;
        }
        Map<String, String> configs = new HashMap<>();
        for (int i = 0; i < count; i++) {
            configs.put(in.readString(), in.readString());
        }
        return Configs.of(configs);
    }

    static void writePlainTopic(ByteWriter out, TopicImage topic) {
        out.writeLong(topic.idMsb());
        out.writeLong(topic.idLsb());
        out.writeString(topic.name());
        out.writeVarint(topic.partitionCount());
        out.writeBoolean(topic.internal());
        out.writeList(topic.placements(), ImageCodecs::writePlacement);
        writeConfigs(out, topic.configs());
    }

    static TopicImage readPlainTopic(ByteReader in) {
        return new TopicImage(
                in.readUuid(),
                in.readString(),
                in.readVarint(),
                in.readBoolean(),
                Placements.of(in.readList(ImageCodecs::readPlacement)),
                readConfigs(in));
    }

    static void writeMirroredTopic(ByteWriter out, TopicImage topic) {
        writePlainTopic(out, topic);
        ImageCodecs.writeTopicMirror(out, topic.mirror().orElseThrow());
    }

    static TopicImage readMirroredTopic(ByteReader in) {
        return readPlainTopic(in).withMirror(ImageCodecs.readTopicMirror(in));
    }

    static void writeRelocatedTopic(ByteWriter out, TopicImage topic) {
        writePlainTopic(out, topic);
        out.writeOptional(topic.mirror(), ImageCodecs::writeTopicMirror);
        out.writeList(topic.relocations().sorted(), ImageCodecs::writeRelocation);
        out.writeVarint(topic.relocations().nextStoredAs());
    }

    static TopicImage readRelocatedTopic(ByteReader in) {
        return readPlainTopic(in)
                .withMirror(in.readOptional(ImageCodecs::readTopicMirror).orElse(null))
                .withRelocations(Relocations.NONE.with(in.readList(ImageCodecs::readRelocation), in.readVarint()));
    }
}
