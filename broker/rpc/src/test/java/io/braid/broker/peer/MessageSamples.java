package io.braid.broker.peer;

import io.braid.image.config.Configs;
import io.braid.image.link.SecretSettings;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import io.braid.log.copy.SnapshotFile;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScannedBatches;
import io.netty.buffer.Unpooled;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Fills messages with distinct values, and lists their values, by reflection and therefore independently of their codecs. */
final class MessageSamples {
    private final int variant;
    private int variants = 1;
    private int number = 200; // needs two bytes in a varint
    private int booleans;

    MessageSamples(int variant) {
        this.variant = variant;
    }

    /** Returns the empty message, and enough others to cover an error, both values of each boolean, and every enum constant. */
    static List<ApiMessage> of(Supplier<ApiMessage> empty) {
        if (empty.get() instanceof ClientRequest) {
            RemoteClient client = (RemoteClient) new MessageSamples(0).value(RemoteClient.class);
            return List.of(new ClientRequest(client, 300, (short) 4, new HeartbeatRequestData().setGroupId("g")));
        }
        if (empty.get() instanceof ClientResponse) {
            return List.of(
                    empty.get(),
                    ClientResponse.of((short) 4, new HeartbeatResponseData(), 300),
                    ClientResponse.busy(301),
                    ClientResponse.without(ClientResponse.Outcome.CLOSED, "reason"));
        }
        List<ApiMessage> messages = new ArrayList<>(List.of(empty.get()));
        MessageSamples samples;
        do {
            samples = new MessageSamples(messages.size() - 1);
            messages.add(samples.fill(empty.get()));
        } while (messages.size() <= samples.variants);
        return messages;
    }

    /** Returns "path=value" for each primitive value in a message. */
    static List<String> values(Object message) {
        List<String> values = new ArrayList<>();
        fields(message.getClass()).forEach(field -> collect(field.getName(), get(field, message), values));
        return values;
    }

    private static void collect(String path, Object value, List<String> values) {
        if (value instanceof ErasureLocation location) {
            collect(path, location.name(), values); // StoredReceiptsTest pins the kinds.
        } else if (value instanceof Record) {
            values(value).forEach(nested -> values.add(path + "." + nested));
        } else if (value instanceof List<?> list) {
            list.forEach(element -> collect(path, element, values));
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((key, element) -> collect(path + "." + key, element, values));
        } else if (value instanceof Optional<?> optional) {
            optional.ifPresent(present -> collect(path, present, values));
        } else if (value instanceof byte[] bytes) {
            values.add(path + "=" + HexFormat.of().formatHex(bytes));
        } else if (Stream.of(
                        Number.class,
                        Boolean.class,
                        String.class,
                        Enum.class,
                        TopicPartition.class,
                        Uuid.class,
                        RangeSet.class,
                        BitSet.class)
                .anyMatch(type -> type.isInstance(value))) {
            values.add(path + "=" + value.toString().replace(" ", ""));
        }
    }

    private ApiMessage fill(ApiMessage message) {
        for (Field field : fields(message.getClass())) {
            Object value = Modifier.isFinal(field.getModifiers()) ? null : value(field.getGenericType());
            try {
                if (value != null) {
                    field.set(message, value);
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
        return message;
    }

    /** Returns the next value of a type, or null if the field must keep its default. */
    Object value(Type type) {
        if (type instanceof ParameterizedType generic) {
            Object first = value(generic.getActualTypeArguments()[0]);
            if (generic.getRawType().equals(Map.class)) {
                return Map.of(first, value(generic.getActualTypeArguments()[1]));
            }
            return generic.getRawType().equals(Optional.class) ? Optional.ofNullable(first) : List.of(first);
        }
        Class<?> raw = (Class<?>) type;
        if (raw.isEnum()) {
            return raw == Errors.class
                    ? pick(0, Errors.NONE, Errors.NOT_CONTROLLER)
                    : pick(0, (Object[]) raw.getEnumConstants());
        }
        Object scalar = scalar(raw, number++);
        return scalar == null && raw.isRecord() ? newRecord(raw) : scalar;
    }

    private Object scalar(Class<?> type, int next) {
        byte[] bytes = {1, (byte) next};
        return switch (type.getSimpleName()) {
            case "boolean", "Boolean" -> pick(booleans++, true, false);
            case "short" -> (short) next;
            case "int", "Integer" -> next;
            case "long", "Long" -> 5_000_000_000L + next;
            case "String" -> "s" + next;
            case "Uuid" -> new Uuid(1, next);
            case "TopicPartition" -> new TopicPartition("s" + next, next);
            case "byte[]" -> bytes;
            case "ByteBuffer" -> ByteBuffer.wrap(bytes);
            case "BitSet" -> BitSet.valueOf(bytes);
            case "FetchedRecords" ->
                FetchedRecords.of(List.of(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(bytes))));
            case "SnapshotFile" -> new SnapshotFile("log.properties", next, number++);
            case "ErasureStep" ->
                ErasureStep.abandoned(
                        new ErasureLocation(ErasureLocation.Kind.UNKNOWN, "s" + next), number++, "s" + number++);
            case "RangeSet" -> RangeSet.range(1, next);
            case "ScannedBatches" -> ScannedBatches.EMPTY;
            case "SecretSettings" -> SecretSettings.of(Map.of("key", "s" + next));
            case "Configs" -> Configs.of(Map.of("key", "s" + next));
            case "ApiError" -> new ApiError(Errors.NOT_CONTROLLER, "s" + next);
            case "InetSocketAddress" -> new InetSocketAddress(InetAddress.getLoopbackAddress(), next);
            default -> null;
        };
    }

    private Object pick(int shift, Object... choices) {
        variants = Math.max(variants, choices.length);
        return choices[(variant + shift) % choices.length];
    }

    private Object newRecord(Class<?> type) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
            return constructor.newInstance(
                    components.stream().map(one -> value(one.getGenericType())).toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create a sample of " + type, e);
        }
    }

    private static List<Field> fields(Class<?> type) {
        if (type == VendorMessage.class || type == Record.class) {
            return List.of();
        }
        List<Field> fields = new ArrayList<>(fields(type.getSuperclass()));
        for (Field field : type.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                fields.add(field);
            }
        }
        return fields;
    }

    private static Object get(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
