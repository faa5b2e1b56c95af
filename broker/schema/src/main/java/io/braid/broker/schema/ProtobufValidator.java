package io.braid.broker.schema;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Checks a payload without building its messages. Unlike Protobuf's parsers, it rejects a declared field with the wrong
 * wire type instead of treating it as unknown. Immutable.
 */
final class ProtobufValidator {
    private final Map<Descriptor, List<FieldDescriptor>> required;

    ProtobufValidator(FileDescriptor root) {
        required = ProtoFile.withImports(root).stream()
                .flatMap(ProtoFile::messages)
                .flatMap(type -> type.getFields().stream())
                .filter(FieldDescriptor::isRequired)
                .collect(Collectors.groupingBy(FieldDescriptor::getContainingType));
    }

    /** @param endTag the tag that ends a group, or 0 to read up to the stream's limit */
    void message(CodedInputStream in, Descriptor type, int endTag, int depth, WorkBudget budget) throws IOException {
        if (depth > SchemaLimits.MAX_DEPTH) {
            throw SchemaException.tooDeep();
        }
        List<FieldDescriptor> needed = required.getOrDefault(type, List.of());
        BitSet present = needed.isEmpty() ? null : new BitSet();
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            budget.spend(1);
            if (tag == 0 || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_END_GROUP) {
                throw new SchemaException("the start and the end of a group do not match");
            }
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            try {
                if (field == null) {
                    in.skipField(tag);
                } else {
                    field(in, field, tag, depth, budget);
                }
            } catch (IOException e) {
                throw explain(e).inField(field == null ? "#" + WireFormat.getTagFieldNumber(tag) : field.getName());
            }
            if (present != null && field != null) {
                present.set(field.getIndex());
            }
        }
        for (FieldDescriptor field : needed) {
            if (!present.get(field.getIndex())) {
                throw new SchemaException("the required field is missing").inField(field.getName());
            }
        }
    }

    private void field(CodedInputStream in, FieldDescriptor field, int tag, int depth, WorkBudget budget)
            throws IOException {
        int found = WireFormat.getTagWireType(tag);
        int expected = field.getLiteType().getWireType();
        if (found == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
            int outer = in.pushLimit(in.readRawVarint32());
            while (!in.isAtEnd()) {
                scalar(in, field, tag - found + expected);
            }
            in.popLimit(outer);
        } else if (found != expected) {
            throw new SchemaException(String.format(
                    Locale.ROOT,
                    "expected %s with wire type %d, but found wire type %d",
                    ProtoFile.typeName(field),
                    expected,
                    found));
        } else if (found == WireFormat.WIRETYPE_START_GROUP) {
            message(in, field.getMessageType(), tag - found + WireFormat.WIRETYPE_END_GROUP, depth + 1, budget);
        } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            int outer = in.pushLimit(in.readRawVarint32());
            message(in, field.getMessageType(), 0, depth + 1, budget);
            in.popLimit(outer);
        } else {
            scalar(in, field, tag);
        }
    }

    private static void scalar(CodedInputStream in, FieldDescriptor field, int tag) throws IOException {
        if (field.getType() == FieldDescriptor.Type.STRING) {
            var unused = in.readStringRequireUtf8();
        } else if (field.getType() == FieldDescriptor.Type.ENUM
                && field.getEnumType().isClosed()) {
            int number = in.readEnum();
            if (field.getEnumType().findValueByNumber(number) == null) {
                throw new SchemaException("the enum " + field.getEnumType().getName() + " has no value " + number);
            }
        } else {
            in.skipField(tag);
        }
    }

    private static SchemaException explain(IOException e) {
        if (e instanceof SchemaException explained) {
            return explained;
        }
        String reason = String.valueOf(e.getMessage());
        return new SchemaException(reason.contains("ended unexpectedly") ? "the payload ends too early" : reason, e);
    }
}
