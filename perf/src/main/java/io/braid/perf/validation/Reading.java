package io.braid.perf.validation;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;

/**
 * A sensor reading in one schema format.
 *
 * @param payload the bytes after the schema id
 * @param library decodes the payload with the format's library, and without any of Braid's code
 */
record Reading(String format, String schema, ByteBuffer payload, Callable<?> library) {
    static final ObjectMapper JSON = new ObjectMapper();

    private record Field(String name, Object value, String avro, FieldDescriptorProto.Type protobuf, String json) {}

    private static final List<Field> FIELDS = List.of(
            new Field(
                    "device",
                    "0b6c1f52-7d0e-4a39-9c55-3f1e8a27d4b6",
                    "string",
                    FieldDescriptorProto.Type.TYPE_STRING,
                    "string"),
            new Field("site", "rotterdam/hall-4/line-12", "string", FieldDescriptorProto.Type.TYPE_STRING, "string"),
            new Field("state", "running", "string", FieldDescriptorProto.Type.TYPE_STRING, "string"),
            new Field("time", 1_790_000_000_000L, "long", FieldDescriptorProto.Type.TYPE_INT64, "integer"),
            new Field("speed", 1450, "int", FieldDescriptorProto.Type.TYPE_INT32, "integer"),
            new Field("celsius", 61.25, "double", FieldDescriptorProto.Type.TYPE_DOUBLE, "number"),
            new Field("pressure", 2.125, "double", FieldDescriptorProto.Type.TYPE_DOUBLE, "number"),
            new Field("healthy", true, "boolean", FieldDescriptorProto.Type.TYPE_BOOL, "boolean"));

    static Reading avro() throws IOException {
        var fields = FIELDS.stream()
                .map(field -> Map.of("name", field.name, "type", field.avro))
                .toList();
        String text = JSON.writeValueAsString(Map.of("type", "record", "name", "Reading", "fields", fields));
        Schema schema = new Schema.Parser().parse(text);
        var record = new GenericData.Record(schema);
        FIELDS.forEach(field -> record.put(field.name, field.value));
        var out = new ByteArrayOutputStream();
        new GenericDatumWriter<>(schema).write(record, EncoderFactory.get().directBinaryEncoder(out, null));
        byte[] bytes = out.toByteArray();
        var reader = new GenericDatumReader<>(schema);
        return new Reading(
                "AVRO",
                text,
                ByteBuffer.wrap(bytes),
                () -> reader.read(null, DecoderFactory.get().binaryDecoder(bytes, null)));
    }

    static Reading protobuf() throws DescriptorValidationException {
        DescriptorProto.Builder declared = DescriptorProto.newBuilder().setName("Reading");
        FIELDS.forEach(field -> declared.addFieldBuilder()
                .setName(field.name)
                .setType(field.protobuf)
                .setNumber(FIELDS.indexOf(field) + 1));
        var file = FileDescriptorProto.newBuilder()
                .setName("reading.proto")
                .setSyntax("proto3")
                .addMessageType(declared)
                .build();
        Descriptor type = FileDescriptor.buildFrom(file, new FileDescriptor[0]).findMessageTypeByName("Reading");
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        FIELDS.forEach(field -> message.setField(type.findFieldByName(field.name), field.value));
        byte[] bytes = message.build().toByteArray();
        ByteBuffer afterMessageIndex = ByteBuffer.allocate(1 + bytes.length).put(1, bytes);
        return new Reading(
                "PROTOBUF",
                Base64.getEncoder().encodeToString(file.toByteArray()),
                afterMessageIndex,
                () -> DynamicMessage.parseFrom(type, bytes));
    }

    static Reading json() throws IOException {
        Map<String, Object> types = new LinkedHashMap<>();
        Map<String, Object> values = new LinkedHashMap<>();
        for (Field field : FIELDS) {
            types.put(field.name, Map.of("type", field.json));
            values.put(field.name, field.value);
        }
        String text =
                JSON.writeValueAsString(Map.of("type", "object", "properties", types, "required", types.keySet()));
        var schema =
                SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7).getSchema(JSON.readTree(text));
        byte[] bytes = JSON.writeValueAsBytes(values);
        return new Reading("JSON", text, ByteBuffer.wrap(bytes), () -> schema.validate(JSON.readTree(bytes)));
    }

    byte[] value(int id) {
        return ByteBuffer.allocate(1 + Integer.BYTES + payload.remaining())
                .put((byte) 0)
                .putInt(id)
                .put(payload.duplicate())
                .array();
    }
}
