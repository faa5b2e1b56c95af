package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Protobuf schema. Its JSON is the standard mapping, with the field names of the schema and with default values. */
final class ProtobufCodec implements Codec {
    private static final String ROOT_NAME = "schema";
    /** Marks JSON that lacks a part of its record. */
    private static final String INCOMPLETE = "@incomplete";
    /** The lowest tag of a field. As a count of message indexes, it would mean four levels of nesting. */
    private static final int MIN_TAG = 8;
    /** Payloads and JSON up to this size need no estimate of their memory for a direct conversion. */
    private static final int MAX_UNCHECKED_BYTES = 64 << 10;

    private final String source;
    private final Map<String, String> references;
    private final Map<String, FileDescriptor> imports = new LinkedHashMap<>(ProtoImports.BUILT_IN);
    private final ProtoFile file;
    private final FileDescriptor root;
    private final ProtobufValidator validator;
    /** The types that JSON selects by its keys: the first message, and the top-level messages that no other one contains. */
    private final List<Descriptor> eventTypes;
    /** Null until JSON is converted. */
    private volatile ProtobufJson mapping;

    private final int maxOneofs;

    ProtobufCodec(String text, Map<String, String> references) throws IOException {
        ProtoLimits limits = new ProtoLimits();
        for (Map.Entry<String, String> reference : references.entrySet()) {
            String name = reference.getKey();
            if (!name.equals(DescriptorProtos.getDescriptor().getName())) { // options must extend the library's types
                imports.put(name, new ProtoFile(name, reference.getValue(), imports, limits).descriptor());
            }
        }
        this.references = new LinkedHashMap<>(references);
        source = text;
        file = new ProtoFile(ROOT_NAME, text, imports, limits);
        root = file.descriptor();
        validator = new ProtobufValidator(root);
        maxOneofs = messages().mapToInt(type -> type.getOneofs().size()).max().orElse(0);
        Set<Descriptor> contained = ProtoFile.messages(root)
                .flatMap(type -> type.getFields().stream()
                        .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                        .map(FieldDescriptor::getMessageType)
                        .filter(part -> !part.equals(type)))
                .collect(Collectors.toSet());
        eventTypes = root.getMessageTypes().stream()
                .filter(type -> type.getIndex() == 0 || !contained.contains(type))
                .toList();
    }

    private Stream<Descriptor> messages() {
        return Stream.concat(Stream.of(root), imports.values().stream()).flatMap(ProtoFile::messages);
    }

    @Override
    public void verify() throws IOException {
        if (source.isBlank()) {
            throw new SchemaException("the schema is empty");
        }
        file.verify();
        var unused = ProtoFile.isDescriptor(source) ? text(false) : identity(false); // both have their own limits
    }

    /** Returns text as it was written, with its comments. Only descriptors and normalized schemas are printed. */
    @Override
    public String text(boolean normalize) throws IOException {
        if (!ProtoFile.isDescriptor(source)
                && (!normalize || !file.undefinedOptions().isEmpty())) {
            return source;
        }
        String text = new ProtoPrinter(root, normalize, true).print();
        // A registry stores this text, so it must be within the limits and have the same meaning.
        if (!SchemaFormat.PROTOBUF
                .parseStored(text, references)
                .identity(normalize)
                .equals(identity(normalize))) {
            throw new SchemaException("the schema cannot be printed; register its .proto file without normalization");
        }
        return text;
    }

    @Override
    public String identity(boolean normalize) throws IOException {
        return new ProtoPrinter(root, normalize, false).print()
                + file.undefinedOptions().stream().sorted().collect(Collectors.joining("\n"));
    }

    @Override
    public boolean isEquivalentTo(Codec other) throws IOException {
        return identity(true).equals(other.identity(true));
    }

    @Override
    public String serialized() {
        return Base64.getEncoder().encodeToString(file.resolved().toByteArray());
    }

    @Override
    public List<String> incompatibilities(Codec writer, WorkBudget budget) throws IOException {
        return new ProtobufCompatibility().compare(root, ((ProtobufCodec) writer).root, budget);
    }

    @Override
    public void validate(ByteBuffer payload, Optional<ByteBuffer> headerRest, WorkBudget budget) throws IOException {
        if (headerRest.isEmpty() && lacksIndexes(payload)) {
            throw new SchemaException(
                    "the record has no message index, which most deserializers require; use a serializer that writes it, or validate only the id");
        }
        CodedInputStream in = stream(payload);
        validator.message(in, messageType(headerRest.isPresent() ? stream(headerRest.get()) : in), 0, 1, budget);
    }

    @Override
    public byte[] encode(String json, Optional<String> messageType) throws IOException {
        JsonNode tree = JsonTrees.withSignedZeros(json, true);
        Descriptor type = messageType.isPresent() ? named(messageType.get()) : choose(root.getMessageTypes(), 0);
        if (tree instanceof ObjectNode object && !ProtobufJson.isWellKnown(type)) {
            if (object.has(INCOMPLETE) && mapping().field(type, INCOMPLETE).isEmpty()) {
                throw new SchemaException(
                        "the JSON omits undeclared fields or extensions of the original record; copy the record without decoding it, or remove \""
                                + INCOMPLETE + "\" to drop them");
            }
            if (object.has(ProtobufJson.TYPE)
                    && mapping().field(type, ProtobufJson.TYPE).isEmpty()) {
                type = named(object.remove(ProtobufJson.TYPE).asText());
            } else if (messageType.isEmpty() && eventTypes.size() > 1) {
                type = typeWith(object.propertyStream().map(Map.Entry::getKey).toList())
                        .orElse(type);
            }
        }
        if (json.length() > MAX_UNCHECKED_BYTES) {
            size().checkJson(tree, maxOneofs);
        }
        byte[] message = DirectProtobufEncoder.encode(mapping(), tree, type).orElse(null);
        if (message == null) {
            size().checkJson(tree, maxOneofs);
            message = mapping().parse(tree, type).toByteArray();
        }
        List<Integer> indexes = new ArrayList<>();
        for (Descriptor level = type; level != null; level = level.getContainingType()) {
            indexes.add(0, level.getIndex());
        }
        if (indexes.size() > 1 || type.getIndex() > 0) {
            indexes.add(0, indexes.size());
        }
        int size = message.length;
        for (int index : indexes) {
            size += CodedOutputStream.computeSInt32SizeNoTag(index);
        }
        byte[] payload = new byte[size];
        CodedOutputStream out = CodedOutputStream.newInstance(payload);
        for (int index : indexes) {
            out.writeSInt32NoTag(index);
        }
        out.writeRawBytes(message);
        return payload;
    }

    /** Returns the first event type that has a field for each key. */
    private Optional<Descriptor> typeWith(List<String> keys) throws IOException {
        ProtobufJson json = mapping();
        return eventTypes.stream()
                .filter(type ->
                        keys.stream().allMatch(key -> json.field(type, key).isPresent()))
                .findFirst();
    }

    /** Finds a type by its name, with or without the package. */
    private Descriptor named(String name) throws SchemaException {
        List<Descriptor> all = ProtoFile.messages(root)
                .filter(type -> !ProtoFile.isMapEntry(type))
                .toList();
        List<String> names = all.stream().map(Descriptor::getFullName).toList();
        int index = names.indexOf(names.contains(name) ? name : root.getPackage() + "." + name);
        if (index < 0) {
            throw new SchemaException("the schema has no message " + name + "; choose one of " + names);
        }
        return all.get(index);
    }

    @Override
    public String decode(Encoded data) throws IOException {
        CodedInputStream in = stream(data.payload());
        boolean indexed = data.headerRest().isPresent() || !lacksIndexes(data.payload());
        Descriptor type = indexed
                ? messageType(
                        data.headerRest().isPresent() ? stream(data.headerRest().get()) : in)
                : choose(root.getMessageTypes(), 0);
        ByteBuffer bytes = data.payload().slice().position(in.getTotalBytesRead());
        if (bytes.remaining() > MAX_UNCHECKED_BYTES) {
            size().check(stream(bytes), type);
        }
        List<String> keys = new ArrayList<>();
        Optional<String> direct = DirectProtobufDecoder.decode(mapping(), in, type, new BoundedText(data), keys);
        return direct.isPresent() ? withType(direct.get(), type, keys) : print(data, bytes, type, indexed);
    }

    private String print(Encoded data, ByteBuffer bytes, Descriptor type, boolean indexed) throws IOException {
        size().check(stream(bytes), type);
        Message message = ProtobufJson.read(type, ByteString.copyFrom(bytes));
        if (!indexed && !message.getUnknownFields().asMap().isEmpty()) {
            throw new SchemaException(
                    "the record has no message index, and does not match the first message " + type.getFullName());
        }
        List<String> keys = type.getFields().stream()
                .filter(field -> !field.hasPresence() || message.hasField(field))
                .map(FieldDescriptor::getName)
                .toList();
        String json = withType(mapping().print(message, new BoundedText(data)), type, keys);
        if (mapping().hasUnknownFields(message)) {
            if (ProtobufJson.isWellKnown(type)) { // its JSON may have no room for the marker
                throw new SchemaException("the record has fields that " + type.getFullName() + " does not declare");
            }
            json = json.substring(0, json.length() - 1) + (json.equals("{}") ? "\"" : ",\"") + INCOMPLETE + "\":true}";
        }
        return JsonCodec.compact(json, new BoundedText(data)); // removes the printer's HTML escapes
    }

    /** Adds the name of the type to JSON whose keys would select another type. */
    private String withType(String json, Descriptor type, List<String> keys) throws IOException {
        if (type.equals(eventTypes.get(0))
                || ProtobufJson.isWellKnown(type)
                || typeWith(keys).orElse(type).equals(type)) {
            return json;
        }
        return "{\"" + ProtobufJson.TYPE + "\":\"" + type.getFullName() + (json.equals("{}") ? "\"" : "\",")
                + json.substring(1);
    }

    /** Detects a payload that starts with a field, as the serializer for KafkaJS writes it. */
    private boolean lacksIndexes(ByteBuffer payload) {
        if (!payload.hasRemaining() || Byte.toUnsignedInt(payload.get(payload.position())) < MIN_TAG) {
            return false;
        }
        try {
            messageType(stream(payload));
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private ProtobufJson mapping() throws IOException {
        if (mapping == null) {
            mapping = new ProtobufJson(messages().toList());
        }
        return mapping;
    }

    private ProtobufSize size() throws IOException {
        return new ProtobufSize(mapping().types(), ExtensionRegistry.getEmptyRegistry());
    }

    private static CodedInputStream stream(ByteBuffer bytes) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes.slice());
        in.pushLimit(bytes.remaining()); // without a limit, a nested length may exceed a direct buffer
        return in;
    }

    /** Reads a count and that many indexes, which lead through nested types. The count 0 selects the first type. */
    private Descriptor messageType(CodedInputStream indexes) throws IOException {
        int count = indexes.isAtEnd() ? 0 : indexes.readSInt32();
        Descriptor type = choose(root.getMessageTypes(), count > 0 ? indexes.readSInt32() : count);
        for (int i = 1; i < count; i++) {
            type = choose(type.getNestedTypes(), indexes.readSInt32());
        }
        return type;
    }

    private static Descriptor choose(List<Descriptor> types, int index) throws SchemaException {
        if (index < 0 || index >= types.size() || ProtoFile.isMapEntry(types.get(index))) {
            throw new SchemaException("the record selects a message type that the schema lacks");
        }
        return types.get(index);
    }
}
