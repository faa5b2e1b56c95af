package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Converts between messages and Protobuf's standard JSON, and preserves two values that the library does not: a negative
 * zero, and an Any of an unknown type. The library sees such an Any inside a placeholder type. Thread-safe.
 */
final class ProtobufJson {
    static final String TYPE = "@type";
    /** Leaves deeper messages to the library, so that only its path applies the limit for nesting. */
    static final int MAX_DIRECT_DEPTH = SchemaLimits.MAX_DEPTH / 4;

    private static final String ANY = "google.protobuf.Any";
    private static final String PLACEHOLDER_URL = "/braid.internal.UnknownAny";
    /** Has the wire format of an Any. */
    private static final String PLACEHOLDER =
            "syntax = 'proto3'; package braid.internal; message UnknownAny { string url = 1; bytes value_base64 = 2; }";
    /** Rounds to -0.0. The library parses doubles as BigDecimal, whose zero has no sign. */
    private static final JsonNode NEGATIVE_ZERO = new DecimalNode(new BigDecimal("-1e-400"));

    private final TypeRegistry types;
    private final Map<Descriptor, ProtobufLayout> layouts = new ConcurrentHashMap<>();

    ProtobufJson(List<Descriptor> known) throws IOException {
        ProtoFile placeholder = new ProtoFile(PLACEHOLDER_URL, PLACEHOLDER, Map.of(), new ProtoLimits());
        types = TypeRegistry.newBuilder()
                .add(known)
                .add(placeholder.descriptor().getMessageTypes())
                .build();
    }

    TypeRegistry types() {
        return types;
    }

    /** Returns the type that the URL of an Any names, or null. */
    static Descriptor find(TypeRegistry types, String url) {
        return url.contains("/") ? types.find(url.substring(url.lastIndexOf('/') + 1)) : null;
    }

    static Message read(Descriptor type, ByteString bytes) throws IOException {
        return DynamicMessage.newBuilder(type).mergeFrom(bytes).buildPartial();
    }

    String print(Message message, BoundedText json) throws IOException {
        JsonFormat.printer()
                .usingTypeRegistry(types)
                .preservingProtoFieldNames()
                .alwaysPrintFieldsWithNoPresence()
                .omittingInsignificantWhitespace()
                .appendTo(swapPlaceholders(message, true).orElse(message), json);
        return json.toString().replace("{\"@type\":\"" + PLACEHOLDER_URL + "\",\"url\":", "{\"@type\":");
    }

    /** Returns whether a message has, at any depth, data that JSON omits: extensions, or undeclared fields or enum values. */
    boolean hasUnknownFields(Message message) throws IOException {
        if (!message.getUnknownFields().asMap().isEmpty()) {
            return true;
        }
        if (message.getDescriptorForType().getFullName().equals(ANY)) {
            Any any = Any.parseFrom(message.toByteString());
            Descriptor type = find(types, any.getTypeUrl());
            return type != null && hasUnknownFields(read(type, any.getValue()));
        }
        for (Object field : message.getAllFields().values()) {
            for (Object value : field instanceof List<?> list ? list : List.of(field)) {
                if (value instanceof Message child && hasUnknownFields(child)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Parses a tree from {@link JsonTrees#withSignedZeros}, and modifies it. */
    Message parse(JsonNode json, Descriptor type) throws IOException {
        DynamicMessage.Builder builder = DynamicMessage.newBuilder(type);
        JsonFormat.parser().usingTypeRegistry(types).merge(prepare(json, type).toString(), builder);
        Message message = builder.build();
        return swapPlaceholders(message, false).orElse(message);
    }

    /** Adds or removes the placeholders at every depth. Returns empty if the message needs no change. */
    private Optional<Message> swapPlaceholders(Message message, boolean add) throws IOException {
        if (message.getDescriptorForType().getFullName().equals(ANY)) {
            Optional<ByteString> swapped = swapPlaceholder(Any.parseFrom(message.toByteString()), add);
            return swapped.isEmpty()
                    ? Optional.empty()
                    : Optional.of(read(message.getDescriptorForType(), swapped.get()));
        }
        Message.Builder changed = null;
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            List<?> values = field.getValue() instanceof List<?> list ? list : List.of(field.getValue());
            for (int i = 0; i < values.size() && values.get(i) instanceof Message child; i++) {
                Optional<Message> swapped = swapPlaceholders(child, add);
                if (swapped.isPresent()) {
                    changed = changed == null ? message.toBuilder() : changed;
                    changed = field.getKey().isRepeated()
                            ? changed.setRepeatedField(field.getKey(), i, swapped.get())
                            : changed.setField(field.getKey(), swapped.get());
                }
            }
        }
        return Optional.ofNullable(changed).map(Message.Builder::buildPartial);
    }

    private Optional<ByteString> swapPlaceholder(Any any, boolean add) throws IOException {
        Descriptor type = find(types, any.getTypeUrl());
        if (any.getSerializedSize() == 0) {
            return Optional.empty();
        } else if (type != null && !any.getTypeUrl().equals(PLACEHOLDER_URL)) {
            return swapPlaceholders(read(type, any.getValue()), add).map(content -> pack(any.getTypeUrl(), content));
        }
        return Optional.of(add ? pack(PLACEHOLDER_URL, any) : any.getValue());
    }

    private static ByteString pack(String url, Message content) {
        return Any.newBuilder()
                .setTypeUrl(url)
                .setValue(content.toByteString())
                .build()
                .toByteString();
    }

    private JsonNode prepare(JsonNode json, Descriptor type) {
        return switch (type.getFullName()) {
            case ANY -> json instanceof ObjectNode any && any.has(TYPE) ? prepareAny(any) : json;
            case "google.protobuf.DoubleValue",
                    "google.protobuf.Value",
                    "google.protobuf.ListValue",
                    "google.protobuf.Struct" -> prepareDoubles(json);
            default -> {
                json.properties()
                        .forEach(property -> field(type, property.getKey())
                                .ifPresent(field -> property.setValue(prepareField(property.getValue(), field))));
                yield json;
            }
        };
    }

    private JsonNode prepareAny(ObjectNode any) {
        String url = any.get(TYPE).asText();
        Descriptor type = find(types, url);
        if (type == null) {
            return any.size() == 2 && any.has("value_base64")
                    ? any.put("url", url).put(TYPE, PLACEHOLDER_URL)
                    : any;
        }
        return isWellKnown(type) && any.has("value")
                ? any.set("value", prepare(any.get("value"), type))
                : type.getFullName().equals(ANY) ? any : prepare(any, type);
    }

    private JsonNode prepareField(JsonNode json, FieldDescriptor field) {
        FieldDescriptor element = field.isMapField() ? field.getMessageType().findFieldByNumber(2) : field;
        UnaryOperator<JsonNode> change = value -> switch (element.getJavaType()) {
            case MESSAGE -> prepare(value, element.getMessageType());
            case DOUBLE, FLOAT -> prepareDoubles(value);
            default -> value;
        };
        return field.isRepeated() ? replaceChildren(json, change) : change.apply(json);
    }

    private static JsonNode prepareDoubles(JsonNode json) {
        return json.isDouble() ? NEGATIVE_ZERO : replaceChildren(json, ProtobufJson::prepareDoubles);
    }

    private static JsonNode replaceChildren(JsonNode json, UnaryOperator<JsonNode> change) {
        json.properties().forEach(property -> property.setValue(change.apply(property.getValue())));
        for (int i = 0; json instanceof ArrayNode array && i < array.size(); i++) {
            array.set(i, change.apply(array.get(i)));
        }
        return json;
    }

    /** Returns whether a type can have a special JSON form. */
    static boolean isWellKnown(Descriptor type) {
        return type.getFile().getPackage().equals("google.protobuf");
    }

    /** Finds the field that a JSON key names. */
    Optional<FieldDescriptor> field(Descriptor type, String key) {
        return Optional.ofNullable(layout(type).byKey().get(key)).map(ProtobufLayout.Field::descriptor);
    }

    ProtobufLayout layout(Descriptor type) {
        ProtobufLayout known = layouts.get(type);
        return known == null ? layouts.computeIfAbsent(type, ProtobufLayout::of) : known;
    }
}
