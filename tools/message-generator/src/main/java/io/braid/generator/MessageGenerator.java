package io.braid.generator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the schemas of one module into Java sources. */
public final class MessageGenerator {
    private MessageGenerator() {}

    public static void main(String[] args) throws IOException {
        if (args.length != 2) {
            throw new IllegalArgumentException("usage: MessageGenerator SCHEMA_DIRECTORY OUTPUT_DIRECTORY");
        }
        generate(Path.of(args[0]), Path.of(args[1]));
    }

    /** Deletes obsolete sources, and leaves unchanged ones alone so that the compiler can skip the module. */
    static void generate(Path input, Path output) throws IOException {
        List<Schema> schemas = new ArrayList<>();
        for (Path file : files(input, Schema.SUFFIX)) {
            schemas.add(new SchemaParser(file.getFileName().toString(), Files.readAllLines(file)).parse());
        }
        Set<Path> obsolete = new HashSet<>(files(Files.createDirectories(output), ".java"));
        for (JavaSource source : sources(schemas)) {
            Path file = output.resolve(source.path());
            String text = source.text();
            if (!obsolete.remove(file) || !Files.readString(file).equals(text)) {
                Files.createDirectories(file.getParent());
                Files.writeString(file, text);
            }
        }
        for (Path file : obsolete) {
            Files.delete(file);
        }
    }

    private static List<JavaSource> sources(List<Schema> schemas) {
        Types types = new Types(schemas);
        List<JavaSource> sources = catalogs(schemas);
        for (Schema schema : schemas) {
            for (Declaration type : schema.declarations()) {
                if (!type.external) {
                    JavaSource source = new JavaSource(schema, type.name);
                    new ClassEmitter(types, type, source).emit();
                    sources.add(source);
                }
            }
            if (!schema.fieldTypes().isEmpty()) {
                JavaSource source = new JavaSource(schema, schema.codecsClass());
                new CodecsEmitter(types, source).emit(schema);
                sources.add(source);
            }
        }
        return sources;
    }

    private static List<JavaSource> catalogs(List<Schema> schemas) {
        Map<String, List<Catalog.Api>> apis = schemas.stream()
                .flatMap(schema -> schema.apis().stream())
                .collect(Collectors.groupingBy(Catalog.Api::catalog));
        List<JavaSource> sources = new ArrayList<>();
        for (Schema schema : schemas) {
            for (Catalog catalog : schema.catalogs()) {
                JavaSource source = new JavaSource(schema, catalog.name());
                catalog.emit(Objects.requireNonNullElse(apis.remove(catalog.name()), List.of()), source);
                sources.add(source);
            }
        }
        apis.forEach((catalog, orphans) -> {
            throw orphans.get(0).line().error("unknown catalog " + catalog + "; declare it in this module");
        });
        return sources;
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
