package io.braid.broker.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the direct conversions with the library's, on valid, unusual and corrupt input. */
class DirectProtobufTest {
    private static final int SAMPLES = Integer.getInteger("braid.schema.samples", 4000);
    private static final String SCALARS =
            "double float int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string bytes E N"
                    + " google.protobuf.Timestamp";
    private static final String INTEGERS = "0|0|1|1|7|300|'5'|'0'|-1|2147483647|2147483648|-2147483648|-2147483649"
            + "|4294967295|4294967296|9223372036854775807|'-9223372036854775808'|'18446744073709551615'";
    private static final String ODD =
            "null|[]|{}|[1]|[null]|true|'true'|''|'-'|'+1'|'007'|'-0'|' 1'|1.0|1e2|1.5|'A'|'NaN'|-0|1e39";

    private final Random random = new Random(1);
    private ProtobufJson mapping;
    private Descriptor type;

    @ParameterizedTest
    @ValueSource(strings = {"syntax = 'proto2';", "syntax = 'proto3';"})
    void convertsMostInputAndAlwaysAsTheLibraryDoes(String syntax) throws IOException {
        FileDescriptor file =
                new ProtoFile("schema", schema(syntax), ProtoImports.BUILT_IN, new ProtoLimits()).descriptor();
        mapping = new ProtobufJson(ProtoFile.messages(file).toList());
        type = file.getMessageTypes().get(0);
        int encoded = 0;
        int decoded = 0;
        int decodedAfterChange = 0;
        byte[] previous = {};
        for (int i = 0; i < SAMPLES; i++) {
            String json = message(type, 2).replace('\'', '"');
            Optional<byte[]> payload =
                    DirectProtobufEncoder.encode(mapping, JsonTrees.withSignedZeros(json, true), type);
            if (payload.isPresent()) {
                encoded++;
                assertThat(HexFormat.of().formatHex(payload.get())).as(json).isEqualTo(byLibrary(json));
                decoded += compareDecoding(payload.get());
                decodedAfterChange += compareDecoding(changed(payload.get()));
                decodedAfterChange += compareDecoding(ByteString.copyFrom(previous)
                        .concat(ByteString.copyFrom(payload.get()))
                        .toByteArray());
                previous = payload.get();
            }
        }
        assertThat(encoded).isGreaterThan(SAMPLES / 3);
        assertThat(decoded).isGreaterThan(encoded * 9 / 10);
        assertThat(decodedAfterChange).isBetween(encoded / 2, encoded * 9 / 5);
    }

    private String byLibrary(String json) {
        try {
            return HexFormat.of()
                    .formatHex(mapping.parse(JsonTrees.withSignedZeros(json, true), type)
                            .toByteArray());
        } catch (IOException | RuntimeException e) {
            return e.toString();
        }
    }

    private int compareDecoding(byte[] payload) throws IOException {
        Encoded data = new Encoded(new SchemaId(1, Optional.empty()), Optional.empty(), ByteBuffer.wrap(payload));
        CodedInputStream in = CodedInputStream.newInstance(payload);
        in.pushLimit(payload.length);
        List<String> keys = new ArrayList<>();
        Optional<String> direct = DirectProtobufDecoder.decode(mapping, in, type, new BoundedText(data), keys);
        if (direct.isEmpty()) {
            return 0;
        }
        Message message = ProtobufJson.read(type, ByteString.copyFrom(payload));
        String expected = JsonCodec.compact(mapping.print(message, new BoundedText(data)), new StringWriter());
        assertThat(direct.get()).as(HexFormat.of().formatHex(payload)).isEqualTo(expected);
        assertThat(mapping.hasUnknownFields(message)).isFalse();
        assertThat(JsonTrees.withSignedZeros(expected, true).fieldNames())
                .toIterable()
                .containsExactlyElementsOf(keys);
        return 1;
    }

    private byte[] changed(byte[] payload) {
        byte[] copy = payload.clone();
        if (copy.length > 0) {
            copy[random.nextInt(copy.length)] ^= (byte) (1 << random.nextInt(8));
        }
        return copy;
    }

    /** Declares each type in each form, against the order of the numbers. */
    private static String schema(String syntax) {
        boolean old = syntax.contains("2");
        StringBuilder fields = new StringBuilder();
        int number = 300;
        for (String scalar : SCALARS.split(" ", -1)) {
            boolean packable = !scalar.matches("string|bytes|N|google.*");
            for (String form : List.of(
                    (old ? "optional" : "") + " _ # = @;",
                    "optional _ # = @;",
                    "repeated _ # = @;",
                    "repeated _ # = @" + (packable ? " [packed = " + old + "];" : ";"),
                    "map<string, _> # = @;",
                    "oneof o@ { _ # = @; int32 other_@ = 1@; }")) {
                number--;
                fields.append(
                        form.replace(" _", " " + scalar).replace("#", "f_@").replace("@", "" + number));
            }
        }
        return syntax + "import 'google/protobuf/timestamp.proto'; message M {" + fields
                + " map<int32, int32> numbered = 1; optional M self = 2; }"
                + "enum E { option allow_alias = true; A = 0; B = 1; ALIAS = 1; C = -1; }"
                + "message N {" + (old ? "required" : "") + " int32 a = 1; oneof o { string b = 2; bool c = 3; } }";
    }

    private String message(Descriptor of, int depth) {
        StringJoiner members = new StringJoiner(",", "{", "}");
        for (int left = depth < 0 ? 0 : random.nextInt(4); left > 0; left--) {
            FieldDescriptor field =
                    of.getFields().get(random.nextInt(of.getFields().size()));
            members.add(
                    "'" + (random.nextBoolean() ? field.getName() : field.getJsonName()) + "':" + field(field, depth));
        }
        return members.toString();
    }

    private String field(FieldDescriptor field, int depth) {
        if (!field.isRepeated() || random.nextInt(20) == 0) {
            return value(field, depth);
        }
        StringJoiner values = field.isMapField() ? new StringJoiner(",", "{", "}") : new StringJoiner(",", "[", "]");
        for (int left = random.nextInt(3); left > 0; left--) {
            values.add(
                    field.isMapField()
                            ? oneOf("'':|'1':|'b':|'c':|'<':")
                                    + value(field.getMessageType().findFieldByNumber(2), depth)
                            : value(field, depth));
        }
        return values.toString();
    }

    private String value(FieldDescriptor field, int depth) {
        if (random.nextInt(12) == 0) {
            return oneOf(ODD);
        }
        return switch (field.getJavaType()) {
            case INT, LONG -> oneOf(INTEGERS);
            case FLOAT, DOUBLE ->
                oneOf("0|0.0|-0.0|1|-1.5|0.1|1e-320|-1e-400|1e-50|-1e-50|3.4028235e38|1e308|1e309|16777217"
                        + "|1.00000017881393421514957253748434595763683319091796875001|9007199254740993");
            case BOOLEAN -> oneOf("true|false");
            case STRING -> oneOf("''|'a'|'<é>='|'\\u0000\\n\\u2028\\u007f'|'\\ud83d\\ude00'");
            case BYTE_STRING -> oneOf("''|'YQ=='|'YQ'|'/+8='|'_-8='|'YWJj'|'YR=='");
            case ENUM -> oneOf("'A'|'B'|'ALIAS'|'C'|'C'|1|9");
            case MESSAGE ->
                field.getMessageType().getName().equals("Timestamp")
                        ? oneOf(
                                "'1970-01-01T00:00:00Z'|'2026-01-31T10:00:00.120+01:00'|'0001-01-01T00:00:00.000000001Z'")
                        : message(field.getMessageType(), depth - 1);
        };
    }

    private String oneOf(String alternatives) {
        String[] all = alternatives.split("\\|", -1);
        return all[random.nextInt(all.length)];
    }
}
