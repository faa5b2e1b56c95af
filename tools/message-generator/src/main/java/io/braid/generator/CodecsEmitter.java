package io.braid.generator;

import io.braid.generator.Declaration.Field;
import java.util.List;

/** Emits the class that has a write and a read method for each record, union, enum and custom type of a schema. */
record CodecsEmitter(Types types, JavaSource out) {
    void emit(Schema schema) {
        out.member(List.of("Encodes and decodes the types of " + schema.file() + "."));
        out.add("public final class " + schema.codecsClass() + " {", "private " + schema.codecsClass() + "() {}");
        for (Declaration type : schema.fieldTypes()) {
            out.member(
                    List.of(),
                    "public static void write%s(ByteWriter out, %s value) {"
                            .formatted(type.codecName(), type.javaName()));
            write(type);
            if (type.flexible) {
                out.add("out.writeNoTaggedFields();");
            }
            out.add("}");
            out.member(
                    List.of(), "public static %s read%s(ByteReader in) {".formatted(type.javaName(), type.codecName()));
            read(type);
            out.add("}");
            if (type.kind == Declaration.Kind.UNION) {
                new UnionEmitter(types, type, out).caseMethods();
            }
        }
        out.add("}");
    }

    private void write(Declaration type) {
        switch (type.kind) {
            case RECORD ->
                type.fields.stream()
                        .filter(Field::isAlwaysSent)
                        .forEach(field -> out.add(types.of(field).write("value." + field.name() + "()") + ";"));
            case UNION -> new UnionEmitter(types, type, out).write();
            case ENUM -> {
                // Without a default, the compiler reports a constant that the schema omits.
                out.add("var code = switch (value) {");
                type.constants.forEach(constant -> out.add("case " + constant.name() + " -> " + constant.code() + ";"));
                out.add("};", WireType.BUILT_IN.get(type.codeType).write("code") + ";");
            }
            default -> out.add(type.write + ";");
        }
    }

    private void read(Declaration type) {
        switch (type.kind) {
            case RECORD -> readRecord(type);
            case UNION -> out.add("return read" + type.codecName() + "OfType(in.readVarint(), in);");
            case ENUM -> readEnum(type);
            default -> out.add("return " + type.read + ";");
        }
    }

    private void readRecord(Declaration type) {
        String value = "new " + type.javaName() + "(" + JavaSource.join(type.fields, this::component) + ");";
        if (type.flexible) {
            out.add("var value = " + value, "in.skipTaggedFields();", "return value;");
        } else {
            out.add("return " + value);
        }
    }

    private String component(Field field) {
        return field.isAlwaysSent() ? types.of(field).read() : types.initial(field);
    }

    private void readEnum(Declaration type) {
        String name = type.javaName();
        out.add("var code = " + WireType.BUILT_IN.get(type.codeType).read() + ";", "return switch (code) {");
        type.constants.forEach(
                constant -> out.add("case %s -> %s.%s;".formatted(constant.code(), name, constant.name())));
        String unknown = type.fallback
                .map(constant -> name + "." + constant)
                .orElse("throw new MalformedException(\"unknown " + name + " \" + code)");
        out.add("default -> " + unknown + ";", "};");
    }
}
