package io.braid.generator;

import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The Java code for one encoding.
 *
 * @param initial returns the default value, or throws if the type has none
 * @param writer returns the call that encodes, given a ByteWriter and a value
 * @param reader returns the call that decodes, given a ByteReader
 * @param copier returns an immutable copy of a collection, and any other value unchanged
 */
record WireType(
        String java,
        Supplier<String> initial,
        BinaryOperator<String> writer,
        UnaryOperator<String> reader,
        UnaryOperator<String> copier) {
    static final Map<String, WireType> BUILT_IN = Map.ofEntries(
            builtIn("bool", "boolean", "false", "writeBoolean(%s)", "%s.readBoolean()"),
            builtIn("int8", "byte", "(byte) 0", "writeByte(%s)", "%s.readByte()"),
            builtIn("int16", "short", "(short) 0", "writeInt16(%s)", "%s.readInt16()"),
            builtIn("int32", "int", "0", "writeInt32(%s)", "%s.readInt32()"),
            builtIn("int64", "long", "0", "writeLong(%s)", "%s.readLong()"),
            builtIn("varshort", "short", "(short) 0", "writeVarint(%s)", "%s.readShort()"),
            builtIn("varint", "int", "0", "writeVarint(%s)", "%s.readVarint()"),
            builtIn("varlong", "long", "0", "writeVarlong(%s)", "%s.readVarlong()"),
            builtIn("sint16", "short", "(short) 0", "writeSigned(%s)", "(short) %s.readSigned()"),
            builtIn("sint32", "int", "0", "writeSigned(%s)", "%s.readSignedInt()"),
            builtIn("sint64", "long", "0", "writeSigned(%s)", "%s.readSigned()"),
            builtIn("string", "String", "\"\"", "writeString(%s)", "%s.readString()"),
            builtIn("bytes", "byte[]", "new byte[0]", "writeBytes(%s)", "%s.readBytes()"),
            builtIn("uuid", "Uuid", "Uuid.ZERO_UUID", "writeUuid(%s)", "%s.readUuid()"),
            builtIn(
                    "error",
                    "Errors",
                    "Errors.NONE",
                    "writeSigned(%s.code())",
                    "Errors.forCode((short) %s.readSignedInt())"),
            builtIn("error16", "Errors", "Errors.NONE", "writeInt16(%s.code())", "Errors.forCode(%s.readInt16())"));

    private static final Map<String, String> BOXES =
            Map.of("boolean", "Boolean", "byte", "Byte", "short", "Short", "int", "Integer", "long", "Long");

    private static Map.Entry<String, WireType> builtIn(
            String name, String java, String initial, String write, String read) {
        return Map.entry(
                name,
                new WireType(
                        java,
                        () -> initial,
                        (out, value) -> out + "." + write.formatted(value),
                        read::formatted,
                        value -> value));
    }

    /** Returns the type that uses ByteWriter's and ByteReader's methods for a List, Map or Optional. */
    static WireType container(String name, String empty, String copy, WireType... elements) {
        return new WireType(
                name + "<" + JavaSource.join(List.of(elements), WireType::boxed) + ">",
                () -> empty,
                (out, value) -> "%s.write%s(%s, %s)"
                        .formatted(out, name, value, JavaSource.join(List.of(elements), type -> type.writeLambda(out))),
                in -> "%s.read%s(%s)"
                        .formatted(in, name, JavaSource.join(List.of(elements), type -> type.readLambda(in))),
                copy::formatted);
    }

    /** Returns a plain Java type, which has neither an encoding nor an implicit default. */
    static WireType unsent(String java, Line user) {
        Supplier<String> missing = () -> {
            throw user.error(java + " has no encoding or default value; declare the type, or add \"= VALUE\"");
        };
        return new WireType(java, missing, (out, value) -> missing.get(), in -> missing.get(), value -> value);
    }

    String write(String value) {
        return writer.apply("out", value);
    }

    String read() {
        return reader.apply("in");
    }

    /** Returns the condition that two values are not equal. */
    String differs(String value, String other) {
        return isPrimitive() ? value + " != " + other : "!Objects.deepEquals(" + value + ", " + other + ")";
    }

    boolean isPrimitive() {
        return BOXES.containsKey(java);
    }

    private String boxed() {
        return BOXES.getOrDefault(java, java);
    }

    /** The lambda captures nothing, so that it is not allocated. Its parameters must not shadow the enclosing ones. */
    private String writeLambda(String enclosing) {
        String out = enclosing + "1";
        String element = out.replace("out", "element");
        return "(" + out + ", " + element + ") -> " + writer.apply(out, element);
    }

    private String readLambda(String enclosing) {
        String in = enclosing + "1";
        return in + " -> " + reader.apply(in);
    }
}
