package io.braid.generator;

import io.braid.generator.Declaration.Field;
import io.braid.generator.Declaration.Version;
import java.util.List;

/** Emits the codec of a union. A value is its case's type number, a version, the fields, and tagged fields. */
record UnionEmitter(Types types, Declaration union, JavaSource out) {
    /** Emits the body of the write method. */
    void write() {
        for (Declaration type : union.cases()) {
            out.add("if (value instanceof " + type.javaName() + " one) {");
            out.add(
                    "out.writeVarint(" + type.caseNumber.getAsInt() + ");",
                    "writeCase" + type.codecName() + "(out, one);");
            out.add("out.writeNoTaggedFields();", "return;", "}");
        }
        out.add("throw new IllegalStateException(\"no format for \" + value.getClass().getSimpleName());");
    }

    /** Emits a method that reads the rest of a value after its type number, and the methods of each case. */
    void caseMethods() {
        out.member(
                List.of(),
                "static %s read%sOfType(int type, ByteReader in) {".formatted(union.javaName(), union.codecName()));
        // The compiler reports a type number that two cases share.
        out.add("int version = in.readVarint();", "try {", union.javaName() + " value = switch (type) {");
        for (Declaration type : union.cases()) {
            out.add("case %s -> readCase%s(version, in);".formatted(type.caseNumber.getAsInt(), type.codecName()));
        }
        out.add("default -> " + unknown("type", "version"), "};", "in.skipTaggedFields();", "return value;");
        out.add("} catch (IllegalArgumentException e) {");
        out.add("throw new MalformedException(\"" + union.description
                + " of type \" + type + \": \" + e.getMessage(), e);");
        out.add("}", "}");
        union.cases().forEach(this::writeCase);
        union.cases().forEach(this::readCase);
    }

    private void writeCase(Declaration type) {
        out.member(
                List.of(),
                "private static void writeCase%s(ByteWriter out, %s value) {"
                        .formatted(type.codecName(), type.javaName()));
        int number = 0;
        for (Version version : type.allVersions()) {
            version.condition().ifPresent(condition -> out.add("if (" + condition + ") {"));
            out.add("out.writeVarint(" + number++ + ");");
            version.fields().forEach(field -> out.add(types.of(field).write("value." + field.name() + "()") + ";"));
            version.condition().ifPresent(condition -> out.add("return;", "}"));
        }
        out.add("}");
    }

    /** Reads into variables, because a version can omit fields or send them in another order. */
    private void readCase(Declaration type) {
        out.member(
                List.of(),
                "private static %s readCase%s(int formatVersion, ByteReader in) {"
                        .formatted(type.javaName(), type.codecName()));
        int number = 0;
        for (Version version : type.allVersions()) {
            List<Field> sent = version.fields().stream()
                    .map(field -> types.field(type, field.name(), field.line()))
                    .toList();
            out.add("if (formatVersion == " + number++ + ") {");
            version.fields()
                    .forEach(field -> out.add(
                            "var " + field.name() + " = " + types.of(field).read() + ";"));
            String arguments =
                    JavaSource.join(type.fields, field -> sent.contains(field) ? field.name() : types.initial(field));
            out.add("return new " + type.javaName() + "(" + arguments + ");", "}");
        }
        out.add(unknown(Integer.toString(type.caseNumber.getAsInt()), "formatVersion"), "}");
    }

    private String unknown(String type, String version) {
        return "throw new UnknownFormatException(\"%s\", %s, %s);".formatted(union.description, type, version);
    }
}
