package io.braid.broker.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The fields of a message type, with the properties that their descriptors would compute again on every call. Immutable.
 *
 * @param fields in the order of their numbers, which is the order on the wire and in JSON
 * @param byKey by the names that JSON may use
 * @param hasDistinctKeys whether each key names only one field
 * @param required the number of required fields
 * @param wellKnown whether the type can have a special JSON form
 */
record ProtobufLayout(
        List<Field> fields, Map<String, Field> byKey, boolean hasDistinctKeys, int required, boolean wellKnown) {

    /**
     * One field.
     *
     * @param tag the tag of a single value
     * @param oneof the index of the field's oneof, or -1
     */
    record Field(
            FieldDescriptor descriptor,
            String name,
            FieldDescriptor.Type type,
            int tag,
            int oneof,
            boolean repeated,
            boolean packed,
            boolean map,
            boolean hasPresence) {

        Field(FieldDescriptor field) {
            this(
                    field,
                    field.getName(),
                    field.getType(),
                    field.getNumber() << 3 | field.getLiteType().getWireType(),
                    field.getRealContainingOneof() == null
                            ? -1
                            : field.getRealContainingOneof().getIndex(),
                    field.isRepeated(),
                    field.isPacked(),
                    field.isMapField(),
                    field.hasPresence());
        }

        int number() {
            return WireFormat.getTagFieldNumber(tag);
        }

        int packedTag() {
            return number() << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
        }
    }

    static ProtobufLayout of(Descriptor type) {
        List<Field> declared = type.getFields().stream().map(Field::new).toList();
        Map<String, Field> byKey = new HashMap<>();
        declared.forEach(field -> byKey.put(field.descriptor().getJsonName(), field));
        declared.forEach(field -> byKey.put(field.name(), field));
        return new ProtobufLayout(
                declared.stream().sorted(Comparator.comparingInt(Field::number)).toList(),
                byKey,
                declared.stream()
                        .allMatch(field ->
                                byKey.get(field.descriptor().getJsonName()).equals(field)),
                (int) type.getFields().stream()
                        .filter(FieldDescriptor::isRequired)
                        .count(),
                ProtobufJson.isWellKnown(type));
    }
}
