package io.braid.generator;

import io.braid.generator.Declaration.Field;
import io.braid.generator.Declaration.Tagged;
import java.util.List;
import java.util.stream.Collectors;

/** Emits the methods with which a message encodes and decodes its fields. */
record EncodingEmitter(Types types, Declaration message, JavaSource out) {
    /** The code for one part of tagged field 0. */
    private record Extension(String isSet, String write, String read) {}

    void emit() {
        List<Field> fields = message.fields.stream().filter(Field::isAlwaysSent).toList();
        boolean isBody = types.base(message).isPresent();

        out.override((isBody ? "void encodeBody" : "protected final void encode") + "(ByteWriter out) {");
        fields.forEach(field -> out.add(types.of(field).write("this." + field.name()) + ";"));
        finish("encodeBody(out);");

        out.override((isBody ? "void decodeBody" : "protected final void decode") + "(ByteReader in) {");
        fields.forEach(field ->
                out.add("this." + field.name() + " = " + types.of(field).read() + ";"));
        message.checks("MalformedException").forEach(out::add);
        finish("decodeBody(in);");

        if (message.isAbstract) {
            out.member(List.of(), "abstract void encodeBody(ByteWriter out);");
            out.member(List.of(), "abstract void decodeBody(ByteReader in);");
        }
        if (!message.tagged.isEmpty()) {
            extensions(message.tagged.stream().map(this::extension).toList());
        }
    }

    private void finish(String subclassCall) {
        if (message.isAbstract) {
            message.stopCondition.ifPresent(condition -> out.add("if (" + condition + ") {", "return;", "}"));
            out.add(subclassCall);
        }
        out.add("}");
    }

    private void extensions(List<Extension> parts) {
        out.override("protected void encodeExtension(ByteWriter out) {");
        out.add(parts.stream().map(Extension::isSet).collect(Collectors.joining(" || ", "if (", ") {")));
        parts.forEach(part -> out.add(part.write() + ";"));
        out.add("}", "}");

        out.override(
                "protected void decodeExtension(ByteReader in) {", parts.get(0).read() + ";");
        // An older sender knows only the first parts.
        parts.stream().skip(1).forEach(part -> out.add("if (in.remaining() > 0) {", part.read() + ";", "}"));
        out.add("}");
    }

    private Extension extension(Tagged tagged) {
        Field field = types.field(message, tagged.field(), tagged.line());
        String value = "this." + field.name();
        if (tagged.component().isPresent()) {
            Declaration row = types.element(field, tagged.line());
            return column(value, row, types.field(row, tagged.component().get(), tagged.line()));
        }
        WireType type = types.of(field);
        return new Extension(type.differs(value, types.initial(field)), type.write(value), value + " = " + type.read());
    }

    private Extension column(String list, Declaration row, Field component) {
        WireType type = types.of(component);
        String value = "row." + component.name() + "()";
        String arguments = JavaSource.join(
                row.fields, field -> field.equals(component) ? type.read() : "row." + field.name() + "()");
        return new Extension(
                "%s.stream().anyMatch(row -> %s)".formatted(list, type.differs(value, types.initial(component))),
                "%s.forEach(row -> %s)".formatted(list, type.write(value)),
                "%s = %s.stream().map(row -> new %s(%s)).toList()".formatted(list, list, row.javaName(), arguments));
    }
}
