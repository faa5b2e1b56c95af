package io.braid.broker.schema;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

/**
 * Applies Avro's resolution rules to one pair of schemas. {@link SchemaCompatibility} matches the names, fields and
 * primitives. Its traversal is not used, because it repeats an error for every path to a type, which takes exponential
 * memory. Confined to one thread.
 */
final class AvroCompatibility {
    private final IdentityHashMap<Schema, Set<Schema>> compared = new IdentityHashMap<>();
    private final List<String> reasons = new ArrayList<>();
    private final WorkBudget budget;

    private AvroCompatibility(WorkBudget budget) {
        this.budget = budget;
    }

    static List<String> check(Schema reader, Schema writer, WorkBudget budget) throws IOException {
        AvroCompatibility comparison = new AvroCompatibility(budget);
        comparison.compare(reader, writer, "");
        return comparison.reasons;
    }

    private void compare(Schema readers, Schema writers, String path) throws IOException {
        for (Schema writer : branches(writers)) {
            Schema reader = select(readers, writer);
            if (reader == null) {
                report(
                        path,
                        "the reader's %s cannot read the writer's %s"
                                .formatted(AvroEncoder.describe(readers), AvroEncoder.describe(writer)));
            } else if (compared.computeIfAbsent(reader, key -> Collections.newSetFromMap(new IdentityHashMap<>(2)))
                    .add(writer)) {
                compareContents(reader, writer, path);
            }
        }
    }

    private static List<Schema> branches(Schema schema) {
        return schema.isUnion() ? schema.getTypes() : List.of(schema);
    }

    /** Returns the reader's branch for a type of the writer, or null. An exact name takes precedence. */
    private Schema select(Schema readers, Schema writer) throws SchemaException {
        Integer exact = readers.isUnion() ? readers.getIndexNamed(writer.getFullName()) : null;
        for (Schema reader :
                exact == null ? branches(readers) : List.of(readers.getTypes().get(exact))) {
            budget.spend(isNamed(reader) ? 1 + reader.getAliases().size() : 5);
            if (reader.getType() == writer.getType()
                    ? !isNamed(reader) || SchemaCompatibility.schemaNameEquals(reader, writer)
                    : isPrimitive(reader) && isPrimitive(writer) && promotes(reader.getType(), writer.getType())) {
                return reader;
            }
        }
        return null;
    }

    private static boolean isNamed(Schema schema) {
        return schema.getType() == Schema.Type.RECORD
                || schema.getType() == Schema.Type.ENUM
                || schema.getType() == Schema.Type.FIXED;
    }

    private static boolean isPrimitive(Schema schema) {
        return !isNamed(schema) && schema.getType() != Schema.Type.ARRAY && schema.getType() != Schema.Type.MAP;
    }

    private static boolean promotes(Schema.Type reader, Schema.Type writer) {
        return SchemaCompatibility.checkReaderWriterCompatibility(Schema.create(reader), Schema.create(writer))
                        .getType()
                == SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE;
    }

    private void compareContents(Schema reader, Schema writer, String path) throws IOException {
        switch (reader.getType()) {
            case RECORD -> {
                for (Schema.Field field : reader.getFields()) {
                    compareField(
                            field,
                            writer,
                            SchemaException.shorten(path + (path.isEmpty() ? "" : ".") + field.name(), 200));
                }
            }
            case ARRAY -> compare(reader.getElementType(), writer.getElementType(), path + "[]");
            case MAP -> compare(reader.getValueType(), writer.getValueType(), path + "[]");
            case ENUM -> {
                budget.spend(writer.getEnumSymbols().size());
                List<String> missing = writer.getEnumSymbols().stream()
                        .filter(symbol -> !reader.hasEnumSymbol(symbol))
                        .toList();
                if (!missing.isEmpty() && reader.getEnumDefault() == null) {
                    report(path, "the reader's enum has no default and lacks the symbols " + missing);
                }
            }
            case FIXED -> {
                if (reader.getFixedSize() != writer.getFixedSize()) {
                    report(
                            path,
                            String.format(
                                    Locale.ROOT,
                                    "the reader expects %d bytes, but the writer has %d",
                                    reader.getFixedSize(),
                                    writer.getFixedSize()));
                }
            }
            default -> {}
        }
    }

    private void compareField(Schema.Field field, Schema writer, String path) throws IOException {
        budget.spend(1L + field.aliases().size());
        Schema.Field written = SchemaCompatibility.lookupWriterField(writer, field);
        if (written != null) {
            compare(field.schema(), written.schema(), path);
        } else if (!field.hasDefaultValue()) {
            report(path, "the writer lacks this field, and the reader has no default for it");
        } else {
            try {
                AvroEncoder.encodeDefault(field, budget, 0);
            } catch (SchemaException e) {
                report(path, e.getMessage());
            }
        }
    }

    private void report(String path, String reason) throws SchemaException {
        budget.spend((long) path.length() + reason.length());
        reasons.add(path.isEmpty() ? reason : "field " + path + ": " + reason);
    }
}
