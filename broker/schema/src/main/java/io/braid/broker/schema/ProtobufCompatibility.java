package io.braid.broker.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the reasons why one Protobuf schema cannot read the data of another. Fields match by number. Single use. */
final class ProtobufCompatibility {
    private record Pair(Descriptor reader, Descriptor writer) {}

    private final List<String> reasons = new ArrayList<>();
    private final Deque<Pair> pending = new ArrayDeque<>();

    List<String> compare(FileDescriptor reader, FileDescriptor writer, WorkBudget budget) throws SchemaException {
        if (!reader.getPackage().equals(writer.getPackage())) {
            return List.of("the reader has the package '%s', but the writer has '%s'"
                    .formatted(reader.getPackage(), writer.getPackage()));
        }
        Map<String, Descriptor> readable =
                ProtoFile.messages(reader).collect(Collectors.toMap(Descriptor::getFullName, type -> type));
        ProtoFile.messages(writer).filter(type -> !ProtoFile.isMapEntry(type)).forEach(type -> {
            if (readable.containsKey(type.getFullName())) {
                pending.add(new Pair(readable.get(type.getFullName()), type));
            } else {
                reasons.add("the reader lacks the message " + type.getFullName());
            }
        });
        Set<Pair> seen = new HashSet<>();
        while (!pending.isEmpty() && reasons.size() < ParsedSchema.MAX_REASONS) {
            Pair next = pending.remove();
            if (seen.add(next)) {
                budget.spend(1L
                        + next.reader.getFields().size()
                        + next.writer.getFields().size());
                message(next.reader, next.writer);
            }
        }
        return reasons;
    }

    private void message(Descriptor reader, Descriptor writer) {
        Set<String> oneofs = new HashSet<>();
        for (OneofDescriptor oneof : reader.getRealOneofs()) {
            oneofs.add(oneof.getName());
            long independent = oneof.getFields().stream()
                    .map(field -> writer.findFieldByNumber(field.getNumber()))
                    .filter(Objects::nonNull)
                    .map(field -> field.getContainingOneof() == null ? field : field.getContainingOneof())
                    .distinct()
                    .count();
            if (independent > 1) {
                reasons.add(
                        "the reader's oneof " + oneof.getFullName() + " has fields that the writer can set together");
            }
        }
        for (FieldDescriptor read : reader.getFields()) {
            FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
            if (read.isRequired() && (written == null || !written.isRequired())) {
                report(read, "the reader requires it, but the writer can omit it");
            }
        }
        for (FieldDescriptor written : writer.getFields()) {
            FieldDescriptor read = reader.findFieldByNumber(written.getNumber());
            OneofDescriptor oneof = written.getRealContainingOneof();
            if (read != null) {
                field(read, written);
            } else if (written.isRequired()) {
                report(written, "the writer requires it, but the reader lacks it");
            } else if (oneof != null && oneofs.contains(oneof.getName())) {
                report(written, "the reader's oneof " + oneof.getName() + " lacks it");
            }
        }
    }

    private void field(FieldDescriptor read, FieldDescriptor written) {
        boolean maps = (read.isMapField() || written.isMapField()) && read.getType() == written.getType();
        if (!maps && !encoding(read).equals(encoding(written))) {
            report(
                    read,
                    "the reader's type %s cannot read the writer's type %s"
                            .formatted(ProtoFile.typeName(read), ProtoFile.typeName(written)));
        } else if (read.isPackable() != written.isPackable()) {
            report(read, "a numeric field cannot change between singular and repeated");
        } else if (read.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            pending.add(new Pair(read.getMessageType(), written.getMessageType()));
        }
    }

    /** Returns the same name for interchangeable types. */
    private static String encoding(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> "int64";
            case SINT32 -> "sint64";
            case SFIXED32 -> "fixed32";
            case SFIXED64 -> "fixed64";
            case STRING -> "bytes";
            case GROUP -> "group";
            default -> ProtoFile.typeName(field);
        };
    }

    private void report(FieldDescriptor field, String reason) {
        reasons.add("field " + field.getFullName() + " (number " + field.getNumber() + "): " + reason);
    }
}
