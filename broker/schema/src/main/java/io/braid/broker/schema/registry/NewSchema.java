package io.braid.broker.schema.registry;

import io.braid.broker.schema.ParsedSchema;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.SchemaFormat;
import io.braid.image.SchemaReference;
import io.braid.image.SchemaTable;
import io.braid.image.StoredSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/**
 * A schema as a client submits it.
 *
 * @param attributes see {@link StoredSchema#attributes}; "" matches any attributes
 * @param normalize whether to sort the parts whose order has no meaning
 */
public record NewSchema(
        SchemaFormat format, String text, List<SchemaReference> references, String attributes, boolean normalize) {
    public NewSchema {
        references = List.copyOf(references);
    }

    public NewSchema(SchemaFormat format, String text) {
        this(format, text, List.of(), "", false);
    }

    /** Parses the schema with all checks that apply to a new version. */
    ParsedSchema parse(SchemaTable table) throws SchemaException {
        return format.parse(text, ParsedSchemas.resolve(table, references));
    }

    /** Parses the schema, and tolerates the flaws that an imported version can have. */
    ParsedSchema parseLeniently(SchemaTable table) throws SchemaException {
        return format.parseStored(text, ParsedSchemas.resolve(table, references));
    }

    /** Returns whether a stored schema has exactly this text, which needs no parser. */
    boolean isSpelledAs(StoredSchema stored) {
        return stored.text().equals(text)
                && stored.format().equals(format.name())
                && stored.references().equals(references)
                && acceptsAttributes(stored);
    }

    /** Returns a test for stored schemas that equal this one in any spelling. */
    Predicate<StoredSchema> matcher(ParsedSchema parsed) throws SchemaException {
        Uuid plain = content(parsed, false);
        List<Uuid> contents = normalize ? List.of(plain, content(parsed, true)) : List.of(plain);
        return stored -> acceptsAttributes(stored)
                && contents.stream()
                        .anyMatch(content -> stored.fingerprint().equals(fingerprint(content, stored.attributes())));
    }

    /** Returns whether a schema comes from another product's registry, and equals this one apart from its text. */
    boolean mayBeImportedAs(StoredSchema stored) {
        return !stored.guid().equals(stored.fingerprint())
                && stored.format().equals(format.name())
                && Set.copyOf(stored.references()).equals(Set.copyOf(references))
                && acceptsAttributes(stored);
    }

    /** Returns a GUID for an import that has none. It differs from the fingerprint, which marks the schema as imported. */
    Uuid importGuid(ParsedSchema parsed) throws SchemaException {
        return hash(List.of("imported", content(parsed, normalize).toString(), attributes));
    }

    private boolean acceptsAttributes(StoredSchema stored) {
        return attributes.isEmpty() || attributes.equals(stored.attributes());
    }

    /** @param guid an imported GUID; by default, the fingerprint serves as the GUID */
    StoredSchema toStored(ParsedSchema parsed, Optional<Uuid> guid, String defaultAttributes) throws SchemaException {
        String kept = attributes.isEmpty() ? defaultAttributes : attributes;
        Uuid fingerprint = fingerprint(content(parsed, normalize), kept);
        return new StoredSchema(
                0, guid.orElse(fingerprint), fingerprint, format.name(), parsed.text(normalize), references, kept);
    }

    private Uuid content(ParsedSchema parsed, boolean normalized) throws SchemaException {
        List<String> parts = new ArrayList<>(List.of(format.name(), parsed.identity(normalized)));
        references.stream()
                .sorted(Comparator.comparing(SchemaReference::name))
                .forEach(to -> parts.addAll(List.of(to.name(), to.subject(), Integer.toString(to.version()))));
        return hash(parts);
    }

    private static Uuid fingerprint(Uuid content, String attributes) {
        return attributes.isEmpty() ? content : hash(List.of(content.toString(), attributes));
    }

    /** Fingerprints are stored, so the input and the algorithm must never change. */
    private static Uuid hash(List<String> parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            parts.forEach(part -> digest.update((part.length() + ":" + part).getBytes(StandardCharsets.UTF_8)));
            ByteBuffer bytes = ByteBuffer.wrap(digest.digest());
            return new Uuid(bytes.getLong(), bytes.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JVM provides SHA-256
        }
    }
}
