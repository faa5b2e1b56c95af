package io.braid.generator;

import java.util.List;
import java.util.stream.Stream;

/** One schema file. The parser fills its lists. */
record Schema(
        String file,
        String javaPackage,
        List<String> imports,
        List<Declaration> declarations,
        List<Catalog> catalogs,
        List<Catalog.Api> apis) {
    static final String SUFFIX = ".schema";

    /** Returns the name of the class that encodes and decodes the {@link #fieldTypes}. */
    String codecsClass() {
        return file.replace(SUFFIX, "Codecs");
    }

    /** Returns all declarations other than messages and local records, including nested ones. */
    List<Declaration> fieldTypes() {
        return declarations.stream()
                .flatMap(type -> Stream.concat(Stream.of(type), type.nested.stream()))
                .filter(type -> type.kind != Declaration.Kind.MESSAGE && !type.local)
                .toList();
    }
}
