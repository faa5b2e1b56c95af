package io.braid.broker.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field.Label;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import kotlin.ranges.IntRange;

/** Prints a descriptor as the text of a .proto file, with full type names and sorted imports and options. Single use. */
final class ProtoPrinter {
    private static final Location AT = Location.get("");
    private static final FieldDescriptor JSON_NAME =
            FieldDescriptorProto.getDescriptor().findFieldByName("json_name");

    private final FileDescriptor file;
    private final ProtoOptions options;
    private final boolean proto3;
    private final boolean sort;
    private final boolean keepIndexes;

    /**
     * @param sort whether to sort fields and enum values by number; types keep their order, which records depend on
     * @param keepIndexes whether to declare the entry types of maps where that preserves the indexes of nested types
     */
    ProtoPrinter(FileDescriptor file, boolean sort, boolean keepIndexes) {
        this.file = file;
        this.options = new ProtoOptions(file);
        this.proto3 = file.toProto().getSyntax().equals("proto3");
        this.sort = sort;
        this.keepIndexes = keepIndexes;
    }

    String print() throws SchemaException {
        FileDescriptorProto proto = file.toProto();
        if (proto.hasEdition()) {
            throw new SchemaException("Protobuf editions are not supported; use the syntax proto2 or proto3");
        }
        Set<String> plain = new HashSet<>(proto.getDependencyList());
        Function<List<Integer>, List<String>> extract = indexes -> indexes.stream()
                .map(proto::getDependency)
                .filter(plain::remove)
                .sorted()
                .toList();
        List<String> exported = extract.apply(proto.getPublicDependencyList());
        List<String> weak = extract.apply(proto.getWeakDependencyList());
        String text = new ProtoFileElement(
                        AT,
                        file.getPackage().isEmpty() ? null : file.getPackage(),
                        proto3 ? Syntax.PROTO_3 : Syntax.PROTO_2,
                        plain.stream().sorted().toList(),
                        exported,
                        weak,
                        types(file.getMessageTypes(), file.getEnumTypes()),
                        map(file.getServices(), this::service),
                        extensions(file.getExtensions()),
                        options.elements(proto.getOptions()))
                .toSchema();
        // Removes Wire's header comment, and its blank lines in and between declarations.
        return text.substring(text.indexOf("syntax ="))
                .replaceAll("\n *+(?=\n( |package ))", "")
                .replace("\n}\n\n", "\n}\n");
    }

    private List<TypeElement> types(List<Descriptor> messages, List<EnumDescriptor> enums) {
        return Stream.concat(
                        messages.stream().map(this::message), enums.stream().map(this::enumType))
                .toList();
    }

    private TypeElement message(Descriptor type) {
        Set<Descriptor> implied = impliedTypes(type);
        List<Descriptor> nested = filter(type.getNestedTypes(), each -> !implied.contains(each));
        List<FieldDescriptor> plain = filter(type.getFields(), field -> field.getRealContainingOneof() == null);
        List<OneOfElement> oneofs =
                map(sorted(type.getRealOneofs(), ProtoPrinter::lowestNumber), oneof -> oneof(oneof, implied));
        DescriptorProto proto = type.toProto();
        List<Object> reserved =
                map(sorted(proto.getReservedRangeList(), r -> r.getStart()), r -> range(r.getStart(), r.getEnd() - 1));
        List<ExtensionsElement> ranges = map(
                proto.getExtensionRangeList(),
                r -> new ExtensionsElement(
                        AT, "", List.of(range(r.getStart(), r.getEnd() - 1)), options.elements(r.getOptions())));
        return new MessageElement(
                AT,
                type.getName(),
                "",
                types(nested, type.getEnumTypes()),
                options.elements(proto.getOptions()),
                reserved(reserved, proto.getReservedNameList()),
                fields(plain, implied),
                oneofs,
                ranges,
                groups(plain),
                extensions(type.getExtensions()));
    }

    /** Returns the nested types that the syntax of maps and groups declares. */
    private Set<Descriptor> impliedTypes(Descriptor type) {
        Set<Descriptor> implied = new HashSet<>();
        for (FieldDescriptor field : type.getFields()) {
            if (isGroup(field)
                    || (field.isMapField()
                            && ProtoFile.isMapEntry(field.getMessageType())
                            && field.getMessageType()
                                    .equals(type.findNestedTypeByName(ProtoSource.entryName(field.getName()))))) {
                implied.add(field.getMessageType());
            }
        }
        int declared = type.getNestedTypes().size() - implied.size();
        if (keepIndexes && implied.stream().anyMatch(nested -> nested.getIndex() < declared)) {
            implied.removeIf(ProtoFile::isMapEntry);
        }
        return implied;
    }

    private OneOfElement oneof(OneofDescriptor oneof, Set<Descriptor> implied) {
        List<FieldDescriptor> all = oneof.getFields();
        return new OneOfElement(
                oneof.getName(), "", fields(all, implied), groups(all), options.elements(oneof.getOptions()), AT);
    }

    private static int lowestNumber(OneofDescriptor oneof) {
        return oneof.getFields().stream()
                .mapToInt(FieldDescriptor::getNumber)
                .min()
                .orElse(0);
    }

    private List<FieldElement> fields(List<FieldDescriptor> all, Set<Descriptor> implied) {
        return map(
                sorted(filter(all, field -> !isGroup(field)), FieldDescriptor::getNumber),
                field -> field(field, implied));
    }

    private FieldElement field(FieldDescriptor field, Set<Descriptor> implied) {
        List<OptionElement> all = options.elements(field.getOptions());
        if (field.hasDefaultValue()) {
            all.add(options.element("default", field, field.getDefaultValue()));
        }
        if (!field.getJsonName().isEmpty() && !field.getJsonName().equals(ProtoSource.camelCase(field.getName()))) {
            all.add(options.element("json_name", JSON_NAME, field.getJsonName()));
        }
        boolean map = field.isMapField() && implied.contains(field.getMessageType());
        String type = map
                ? "map<" + String.join(", ", map(field.getMessageType().getFields(), ProtoFile::typeName)) + ">"
                : ProtoFile.typeName(field);
        return new FieldElement(
                AT, map ? null : label(field), type, field.getName(), null, null, field.getNumber(), "", all);
    }

    private Label label(FieldDescriptor field) {
        if (field.isRepeated() || field.isRequired()) {
            return field.isRepeated() ? Label.REPEATED : Label.REQUIRED;
        }
        boolean explicit = proto3 ? field.toProto().getProto3Optional() : field.getContainingOneof() == null;
        return explicit ? Label.OPTIONAL : null;
    }

    private List<GroupElement> groups(List<FieldDescriptor> all) {
        return map(filter(all, ProtoPrinter::isGroup), field -> {
            Descriptor type = field.getMessageType();
            return new GroupElement(
                    label(field), AT, type.getName(), field.getNumber(), "", fields(type.getFields(), Set.of()));
        });
    }

    /** Returns whether a field is a group, and rejects the groups that Wire cannot represent. */
    private static boolean isGroup(FieldDescriptor field) {
        if (field.getType() != FieldDescriptor.Type.GROUP) {
            return false;
        }
        Descriptor type = field.getMessageType();
        if (field.isExtension()
                || !field.getContainingType().equals(type.getContainingType())
                || !field.getName().equals(type.getName().toLowerCase(Locale.ROOT))
                || type.toProto().toBuilder().clearName().clearField().build().getSerializedSize() > 0) {
            throw new IllegalArgumentException("the group " + field.getFullName()
                    + " must be a member of a message, and contain only plain fields");
        }
        return true;
    }

    private List<ExtendElement> extensions(List<FieldDescriptor> all) {
        return map(
                sorted(all, FieldDescriptor::getNumber),
                field -> new ExtendElement(
                        AT, "." + field.getContainingType().getFullName(), "", fields(List.of(field), Set.of())));
    }

    private TypeElement enumType(EnumDescriptor type) {
        EnumDescriptorProto proto = type.toProto();
        // The first value is the default, so it keeps its position.
        List<EnumValueDescriptor> values =
                sorted(type.getValues(), value -> value.getIndex() == 0 ? Integer.MIN_VALUE : value.getNumber());
        List<Object> reserved =
                map(sorted(proto.getReservedRangeList(), r -> r.getStart()), r -> range(r.getStart(), r.getEnd()));
        return new EnumElement(
                AT,
                type.getName(),
                "",
                options.elements(proto.getOptions()),
                map(
                        values,
                        value -> new EnumConstantElement(
                                AT, value.getName(), value.getNumber(), "", options.elements(value.getOptions()))),
                reserved(reserved, proto.getReservedNameList()));
    }

    private ServiceElement service(ServiceDescriptor service) {
        List<RpcElement> methods = map(
                service.getMethods(),
                method -> new RpcElement(
                        AT,
                        method.getName(),
                        "",
                        "." + method.getInputType().getFullName(),
                        "." + method.getOutputType().getFullName(),
                        method.isClientStreaming(),
                        method.isServerStreaming(),
                        options.elements(method.getOptions())));
        return new ServiceElement(AT, service.getName(), "", methods, options.elements(service.getOptions()));
    }

    private static List<ReservedElement> reserved(List<Object> ranges, List<String> names) {
        return Stream.of(
                        ranges,
                        names.stream()
                                .map(TextFormat::escapeDoubleQuotesAndBackslashes)
                                .sorted()
                                .toList())
                .filter(values -> !values.isEmpty())
                .map(values -> new ReservedElement(AT, "", values))
                .toList();
    }

    private static Object range(int first, int last) {
        return first == last ? first : new IntRange(first, last);
    }

    private <T> List<T> sorted(List<T> all, ToIntFunction<T> key) {
        return sort ? all.stream().sorted(Comparator.comparingInt(key)).toList() : all;
    }

    private static <T> List<T> filter(List<T> all, Predicate<T> keep) {
        return all.stream().filter(keep).toList();
    }

    private static <T, R> List<R> map(List<T> all, Function<T, R> convert) {
        return all.stream().map(convert).toList();
    }
}
