package io.braid.simulation.operators;

import io.braid.image.TopicImage;
import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.simulation.SeededRandom;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;

/** Fills the fields of any request with small numbers and the names of existing resources. */
record RandomRequest(TopicImage topic, SeededRandom random) {
    ApiMessage create(Api api, short version) throws IllegalAccessException {
        ApiMessage request = api.newRequest();
        if (api.key() < ApiCatalog.FIRST_VENDOR_KEY) {
            Struct struct = struct(ApiKeys.forId(api.key()).messageType.requestSchemas()[version]);
            ByteBuffer bytes = ByteBuffer.allocate(struct.sizeOf());
            struct.writeTo(bytes);
            request.read(new ByteBufferAccessor(bytes.flip()), version);
            return request;
        }
        for (Field field : request.getClass().getDeclaredFields()) {
            Object value = scalar(field.getName(), field.getType().getSimpleName());
            if (value != null && !Modifier.isFinal(field.getModifiers()) && !random.oneIn(4)) {
                field.setAccessible(true);
                field.set(request, value);
            }
        }
        return request;
    }

    private Struct struct(Schema schema) {
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            struct.set(field, value(field.def.name, field.def.type));
        }
        return struct;
    }

    private Object value(String name, Type type) {
        if (type.isNullable() && random.oneIn(3)) {
            return null;
        }
        if (type instanceof Schema schema) {
            return struct(schema);
        }
        if (type instanceof TaggedFields) {
            return new TreeMap<>();
        }
        if (type.isArray()) {
            return Stream.generate(() -> value(name, type.arrayElementType().orElseThrow()))
                    .limit(random.pick(List.of(0, 1, 1, 2)))
                    .toArray();
        }
        return switch (name) {
            case "replica_id", "current_leader_epoch", "session_epoch" -> -1;
            case "session_id" -> 0;
            case "allow_auto_topic_creation" -> false;
            case "isolation_level" -> (byte) random.below(2);
            default -> scalar(name, type.toString().replaceAll("COMPACT_|NULLABLE_", ""));
        };
    }

    /** Returns a value of a protocol type or a Java type, or null for other types. */
    private Object scalar(String name, String type) {
        return switch (type) {
            case "BOOLEAN", "boolean" -> random.nextBoolean();
            case "INT8" -> (byte) random.below(5);
            case "INT16", "short" -> (short) random.below(5);
            case "INT32", "int" -> random.pick(List.of(0, 1, 2, 3, 100));
            case "INT64" -> random.between(-6, 20);
            case "long" -> random.between(0, 20);
            case "UUID", "Uuid" -> topic.id();
            case "STRING", "String" -> name.contains("group") ? random.pick(SettingChanges.GROUPS) : topic.name();
            default -> null;
        };
    }
}
