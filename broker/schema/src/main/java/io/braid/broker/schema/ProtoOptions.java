package io.braid.broker.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.UnknownFieldSet;
import com.squareup.wire.schema.internal.parser.OptionElement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts options between text and descriptors, with the definitions in one file and its imports. Single use. */
final class ProtoOptions {
    private static final int MAX_VALUES = 50_000;
    private static final int MAX_CHARS = 2 * SchemaLimits.MAX_SCHEMA_BYTES;

    private final ExtensionRegistry extensions = ExtensionRegistry.newInstance();
    private final ProtobufSize size = new ProtobufSize(TypeRegistry.getEmptyTypeRegistry(), extensions);
    private int values;
    private long chars;

    ProtoOptions(FileDescriptor root) {
        for (FileDescriptor file : ProtoFile.withImports(root)) {
            file.getExtensions().forEach(this::define);
            ProtoFile.messages(file).forEach(type -> type.getExtensions().forEach(this::define));
        }
    }

    private void define(FieldDescriptor field) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            extensions.add(field, DynamicMessage.getDefaultInstance(field.getMessageType()));
        } else {
            extensions.add(field);
        }
    }

    /** Sets the options of a declaration, and returns the ones whose name or value matches no definition. */
    List<OptionElement> set(Message.Builder target, String scope, List<OptionElement> options) throws IOException {
        List<OptionElement> undefined = new ArrayList<>();
        ByteString encoded = ByteString.EMPTY;
        for (OptionElement option : options) {
            spend(spelling(option).length());
            try {
                encoded = encoded.concat(fields(target.getDescriptorForType(), scope, option, 0));
            } catch (TextFormat.ParseException e) {
                undefined.add(option);
            }
        }
        target.mergeFrom(encoded);
        return undefined;
    }

    /** Encodes the fields of a message. Concatenation merges options such as {@code (a).b = 1} and {@code (a).c = 2}. */
    private ByteString fields(Descriptor type, String scope, Object value, int depth) throws IOException {
        ProtoLimits.require(depth, ProtoLimits.MAX_NESTING, "levels of nesting");
        if (value instanceof OptionElement option) {
            String name = option.isParenthesized() ? "[" + option.getName() + "]" : option.getName();
            boolean word = option.getKind() != OptionElement.Kind.STRING && option.getValue() instanceof String;
            value = Map.of(
                    name,
                    word ? new OptionElement.OptionPrimitive(option.getKind(), option.getValue()) : option.getValue());
        }
        if (!(value instanceof Map<?, ?> entries)) {
            throw new TextFormat.ParseException("expected a message");
        }
        ByteString encoded = ByteString.EMPTY;
        for (Map.Entry<?, ?> entry : entries.entrySet()) {
            String name = entry.getKey().toString();
            int dot = name.startsWith("[") ? -1 : name.indexOf('.');
            FieldDescriptor field = find(type, scope, dot < 0 ? name : name.substring(0, dot));
            Object content = dot < 0 || dot == name.length() - 1
                    ? entry.getValue()
                    : Map.of(name.substring(dot + 1), entry.getValue());
            for (Object item : items(content)) {
                encoded = encoded.concat(field(field, scope, item, depth));
            }
        }
        return encoded;
    }

    private ByteString field(FieldDescriptor field, String scope, Object value, int depth) throws IOException {
        ProtoLimits.require(++values, MAX_VALUES, "option values");
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            return UnknownFieldSet.newBuilder()
                    .mergeLengthDelimitedField(
                            field.getNumber(), fields(field.getMessageType(), scope, value, depth + 1))
                    .build()
                    .toByteString();
        }
        DynamicMessage.Builder holder = DynamicMessage.newBuilder(field.getContainingType());
        TextFormat.merge(textName(field) + ": " + spelling(value), extensions, holder);
        // A map entry also writes the default of its other field, which would replace the real value.
        return UnknownFieldSet.parseFrom(holder.buildPartial().toByteString())
                .getField(field.getNumber())
                .toByteString(field.getNumber());
    }

    /** Finds a field, or searches for an extension from the innermost scope outward. */
    private FieldDescriptor find(Descriptor type, String scope, String name) throws TextFormat.ParseException {
        FieldDescriptor field = type.findFieldByName(name);
        if (name.startsWith("[")) {
            String path = name.substring(1, name.length() - 1);
            for (int end = scope.length(); field == null && end >= 0; end = scope.lastIndexOf('.', end - 1)) {
                String fullName = path.startsWith(".") ? path : scope.substring(0, end) + "." + path;
                var found = extensions.findImmutableExtensionByName(fullName.substring(1));
                field = found == null ? null : found.descriptor;
            }
        }
        if (field == null || !field.getContainingType().equals(type)) {
            throw new TextFormat.ParseException("undefined option");
        }
        return field;
    }

    /** Returns a scalar in Protobuf's text format, and any other parsed value in an unambiguous form. */
    static String spelling(Object value) {
        if (value instanceof OptionElement option) {
            return option.getName() + "=" + spelling(option.getValue());
        } else if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> entry.getKey() + "=" + spelling(entry.getValue()))
                    .toList()
                    .toString();
        } else if (value instanceof List<?> list) {
            return list.stream().map(ProtoOptions::spelling).toList().toString();
        }
        return value instanceof OptionElement.OptionPrimitive word
                ? word.getValue().toString()
                : '"' + TextFormat.escapeBytes(ProtoSource.bytes(value.toString())) + '"';
    }

    /** Returns the defined options sorted by name, in a mutable list. */
    List<OptionElement> elements(Message options) {
        List<OptionElement> elements = new ArrayList<>();
        ByteString bytes = options.toByteString();
        if (bytes.isEmpty()) {
            return elements;
        }
        try {
            size.check(bytes.newCodedInput(), options.getDescriptorForType());
            Message parsed = DynamicMessage.newBuilder(options.getDescriptorForType())
                    .mergeFrom(bytes, extensions)
                    .buildPartial();
            parsed.getAllFields().forEach((field, value) -> {
                String name = field.isExtension() ? "(" + field.getFullName() + ")" : field.getName();
                items(value).forEach(item -> elements.add(element(name, field, item)));
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        elements.sort(Comparator.comparing(OptionElement::getName));
        return elements;
    }

    /** Returns an option whose value has the type of a field. Wire prints the kind ENUM verbatim. */
    OptionElement element(String name, FieldDescriptor type, Object value) {
        return new OptionElement(name, OptionElement.Kind.ENUM, literal(type, value), false);
    }

    /** Uses Protobuf's printer only for scalars, because a schema's identity must not depend on that printer's layout. */
    private String literal(FieldDescriptor type, Object value) {
        try {
            spend(textName(type).length());
            if (value instanceof Message message) {
                StringJoiner fields = new StringJoiner(", ", "{", "}");
                message.getAllFields().forEach((field, content) -> {
                    Stream<String> all = items(content).stream().map(item -> literal(field, item));
                    String text = (field.isMapField() ? all.sorted() : all).collect(Collectors.joining(", "));
                    fields.add(textName(field) + ": " + (field.isRepeated() ? "[" + text + "]" : text));
                });
                return fields.toString();
            }
            StringBuilder text = new StringBuilder();
            TextFormat.printer().escapingNonAscii(false).printFieldValue(type, value, text);
            spend(text.length());
            return value instanceof Number
                    ? text.toString().replace("Infinity", "inf").replace("NaN", "nan")
                    : text.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String textName(FieldDescriptor field) {
        return field.isExtension() ? "[" + field.getFullName() + "]" : field.getName();
    }

    private static List<?> items(Object value) {
        return value instanceof List<?> items ? items : List.of(value);
    }

    private void spend(int more) throws SchemaException {
        chars += more;
        ProtoLimits.require(chars, MAX_CHARS, "characters of options");
    }
}
