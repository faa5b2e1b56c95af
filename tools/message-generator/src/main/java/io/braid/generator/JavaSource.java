package io.braid.generator;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One generated file. It indents its lines by their braces, and imports the classes that they name. */
final class JavaSource {
    private static final List<String> IMPLICIT_IMPORTS = List.of(
            "io.braid.protocol.Api",
            "io.braid.protocol.ApiCatalog",
            "io.braid.protocol.message.ByteReader",
            "io.braid.protocol.message.ByteWriter",
            "io.braid.protocol.message.MalformedException",
            "io.braid.protocol.message.UnknownFormatException",
            "io.braid.protocol.message.VendorMessage",
            "java.util.Collections",
            "java.util.List",
            "java.util.Map",
            "java.util.Objects",
            "java.util.Optional",
            "java.util.TreeMap",
            "org.apache.kafka.common.Uuid",
            "org.apache.kafka.common.protocol.Errors");

    private final Schema schema;
    private final String className;
    private final StringBuilder body = new StringBuilder();
    private int depth;

    JavaSource(Schema schema, String className) {
        this.schema = schema;
        this.className = className;
    }

    static <T> String join(List<T> items, Function<T, String> code) {
        return items.stream().map(code).collect(Collectors.joining(", "));
    }

    /** Returns the number of blocks that a line opens, minus the number that it closes. */
    static int nesting(String line) {
        return (line.endsWith("{") ? 1 : 0) - (line.startsWith("}") ? 1 : 0);
    }

    void add(String... lines) {
        for (String line : lines) {
            body.append("    ".repeat(line.startsWith("}") ? depth - 1 : depth))
                    .append(line)
                    .append('\n');
            depth += nesting(line);
        }
    }

    /** Starts a member with an empty line and its Javadoc, if it has any. */
    void member(List<String> comments, String... lines) {
        body.append('\n');
        if (!comments.isEmpty()) {
            add("/**");
            comments.forEach(comment -> add(" * " + comment));
            add(" */");
        }
        add(lines);
    }

    void copy(Line javaMember) {
        member(javaMember.comments(), javaMember.text().split("\n", -1));
    }

    void override(String... lines) {
        member(List.of(), "@Override");
        add(lines);
    }

    String path() {
        return schema.javaPackage().replace('.', '/') + "/" + className + ".java";
    }

    String text() {
        Set<String> words = Set.copyOf(List.of(body.toString().split("\\W+", -1)));
        String imports = Stream.concat(IMPLICIT_IMPORTS.stream(), schema.imports().stream())
                .filter(name -> words.contains(name.substring(name.lastIndexOf('.') + 1)))
                .sorted()
                .map(name -> "import " + name + ";\n")
                .collect(Collectors.joining());
        return "// Generated from " + schema.file() + ". Do not edit.\npackage " + schema.javaPackage() + ";\n\n"
                + imports + body;
    }
}
