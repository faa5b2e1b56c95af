package io.braid.controller;

import io.braid.image.Footprint;
import io.braid.image.SchemaTable;
import io.braid.image.SchemaVersion;
import io.braid.image.StoredSchema;
import io.braid.image.config.Configs;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * One version of a subject, or the subject's settings, as a link or a restore copies them from another registry.
 *
 * @param version 0 for settings
 * @param schema empty for settings
 * @param referenced the fingerprints of the versions that the schema refers to
 */
public record SchemaCopy(
        String subject,
        int version,
        boolean deleted,
        Optional<StoredSchema> schema,
        List<Uuid> referenced,
        Configs settings) {
    public static final Comparator<SchemaCopy> ORDER =
            Comparator.comparing(SchemaCopy::subject).thenComparingInt(SchemaCopy::version);

    private static final int PAGE_BYTES = 2 << 20;

    public static SchemaCopy of(SchemaTable table, SchemaVersion version) {
        StoredSchema schema = table.schemaOf(version);
        return new SchemaCopy(
                version.subject(),
                version.version(),
                version.deleted(),
                Optional.of(schema),
                referencedIn(table, schema),
                Configs.EMPTY);
    }

    public static SchemaCopy of(String subject, Configs settings) {
        return new SchemaCopy(subject, 0, false, Optional.empty(), List.of(), settings);
    }

    /** Returns a search key for {@link #ORDER}. */
    public static SchemaCopy position(String subject, int version) {
        return new SchemaCopy(subject, version, false, Optional.empty(), List.of(), Configs.EMPTY);
    }

    static List<Uuid> referencedIn(SchemaTable table, StoredSchema schema) {
        return schema.references().stream()
                .flatMap(reference -> table.version(reference).stream())
                .map(version -> table.schemaOf(version).fingerprint())
                .toList();
    }

    /** Returns the settings and versions of some subjects, and all versions that those refer to. */
    public static NavigableSet<SchemaCopy> select(SchemaTable table, Predicate<String> subjects) {
        NavigableSet<SchemaCopy> selected = new TreeSet<>(ORDER);
        table.allSettings().stream()
                .filter(each -> subjects.test(each.subject()))
                .forEach(each -> selected.add(of(each.subject(), each.settings())));
        Deque<SchemaVersion> pending = new ArrayDeque<>();
        table.subjects().stream()
                .filter(subject -> subjects.test(subject.name()))
                .forEach(subject -> pending.addAll(subject.versions()));
        while (!pending.isEmpty()) {
            SchemaVersion version = pending.remove();
            if (selected.add(of(table, version))) {
                table.schemaOf(version)
                        .references()
                        .forEach(to -> table.version(to).ifPresent(pending::add));
            }
        }
        return selected;
    }

    /** Removes and returns as many elements as one command or response can hold. */
    public static List<SchemaCopy> nextPage(Iterator<SchemaCopy> copies) {
        List<SchemaCopy> page = new ArrayList<>();
        long bytes = 0;
        while (bytes < PAGE_BYTES && copies.hasNext()) {
            SchemaCopy copy = copies.next();
            page.add(copy);
            bytes += copy.bytes();
        }
        return page;
    }

    public long bytes() {
        return Footprint.ofSchemaVersion(subject)
                + Footprint.ofResource(subject, settings)
                + schema.map(Footprint::of).orElse(0L);
    }

    /** Omits the schema's text, for a receiver that has the schema. */
    public SchemaCopy withoutText() {
        Optional<StoredSchema> brief =
                schema.map(full -> new StoredSchema(full.id(), full.guid(), full.fingerprint(), "", "", List.of(), ""));
        return new SchemaCopy(subject, version, deleted, brief, referenced, settings);
    }

    public SchemaCopy softDeleted() {
        return new SchemaCopy(subject, version, true, schema, referenced, settings);
    }
}
