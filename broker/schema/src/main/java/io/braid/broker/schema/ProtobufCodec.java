package io.braid.broker.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Protobuf schema. Its JSON is the standard mapping, with the field names of the schema and with default values. */
final class ProtobufCodec implements Codec {
    private static final String ROOT_NAME = "schema";

    private final String source;
    private final Map<String, String> references;
    private final Map<String, FileDescriptor> imports = new LinkedHashMap<>(ProtoImports.BUILT_IN);
    private final ProtoFile file;
    private final FileDescriptor root;
    private final ProtobufValidator validator;
    /** The types that an Any can hold. Null until JSON is converted. */
    private volatile TypeRegistry types;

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
    public String serialized() {
        return Base64.getEncoder().encodeToString(file.resolved().toByteArray());
    }

    @Override
    public List<String> incompatibilities(Codec writer, WorkBudget budget) throws IOException {
        return new ProtobufCompatibility().compare(root, ((ProtobufCodec) writer).root, budget);
    }

    @Override
    public void validate(ByteBuffer payload, Optional<ByteBuffer> headerRest, WorkBudget budget) throws IOException {
        CodedInputStream in = stream(payload);
        validator.message(in, messageType(headerRest.isPresent() ? stream(headerRest.get()) : in), 0, 1, budget);
    }

    @Override
    public byte[] encode(String json, Optional<String> messageType) throws IOException {
        Descriptor type = messageType.isPresent() ? named(messageType.get()) : choose(root.getMessageTypes(), 0);
        size().checkJson(json, maxOneofs);
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        JsonFormat.parser().usingTypeRegistry(types()).merge(json, message);
        List<Integer> indexes = new ArrayList<>();
        for (Descriptor level = type; level != null; level = level.getContainingType()) {
            indexes.add(0, level.getIndex());
        }
        if (!indexes.equals(List.of(0))) {
            indexes.add(0, indexes.size());
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        for (int index : indexes) {
            out.writeSInt32NoTag(index);
        }
        message.build().writeTo(out);
        out.flush();
        return bytes.toByteArray();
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
    public void write(Encoded data, JsonGenerator out) throws IOException {
        CodedInputStream in = stream(data.payload());
        Descriptor type = messageType(
                data.headerRest().isPresent() ? stream(data.headerRest().get()) : in);
        ByteBuffer message = data.payload().slice().position(in.getTotalBytesRead());
        size().check(in, type);
        BoundedText json = new BoundedText(data);
        JsonFormat.printer()
                .usingTypeRegistry(types())
                .preservingProtoFieldNames()
                .alwaysPrintFieldsWithNoPresence()
                .omittingInsignificantWhitespace()
                .appendTo(
                        DynamicMessage.newBuilder(type)
                                .mergeFrom(ByteString.copyFrom(message))
                                .buildPartial(),
                        json);
        JsonCodec.copy(json.toString(), out); // removes the printer's HTML escapes
    }

    private TypeRegistry types() {
        if (types == null) {
            types = TypeRegistry.newBuilder().add(messages().toList()).build();
        }
        return types;
    }

    private ProtobufSize size() {
        return new ProtobufSize(types(), ExtensionRegistry.getEmptyRegistry());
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
