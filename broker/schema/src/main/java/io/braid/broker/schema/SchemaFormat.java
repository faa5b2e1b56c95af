package io.braid.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The schema languages, by their names in the REST API. The first schema of a format loads that format's library. */
public enum SchemaFormat {
    AVRO,
    PROTOBUF,
    JSON;

    /** Looks up a format, ignoring case. */
    public static Optional<SchemaFormat> named(String name) {
        return Arrays.stream(values())
                .filter(format -> format.name().equalsIgnoreCase(name))
                .findFirst();
    }

    public String lowerCaseName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Parses a schema for registration. Too slow for an event loop.
     *
     * @param references the text of all direct and indirect references by name, each after its own references
     */
    public ParsedSchema parse(String text, Map<String, String> references) throws SchemaException {
        ParsedSchema schema = parseStored(text, references);
        schema.verify();
        String stored = schema.text(false);
        if (!stored.equals(text)) { // printing can make a schema longer or deeper than the limits allow
            parseStored(stored, references);
        }
        return schema;
    }

    /**
     * Parses a schema that this or another registry has already accepted. Unlike {@link #parse}, it tolerates flaws that
     * do not prevent decoding, such as an invalid Avro name or an unsupported JSON Schema pattern.
     */
    public ParsedSchema parseStored(String text, Map<String, String> references) throws SchemaException {
        if (references.size() > SchemaLimits.MAX_REFERENCES) {
            throw new SchemaException(String.format(
                    Locale.ROOT,
                    "the schema has %d direct and indirect references; the limit is %d",
                    references.size(),
                    SchemaLimits.MAX_REFERENCES));
        }
        long sizeBytes = text.getBytes(UTF_8).length;
        for (String reference : references.values()) {
            sizeBytes += reference.getBytes(UTF_8).length;
        }
        if (sizeBytes > SchemaLimits.MAX_SCHEMA_BYTES) {
            throw new SchemaException(String.format(
                    Locale.ROOT,
                    "the schema and its references have %d bytes; the limit is %d",
                    sizeBytes,
                    SchemaLimits.MAX_SCHEMA_BYTES));
        }
        return new ParsedSchema(this, guard(() -> codec(text, references)), (int) sizeBytes);
    }

    /** Returns true only if all valid data of a stored schema decodes to a JSON object. Reads just the start of most schemas. */
    public boolean describesObjects(String text) {
        if (this == PROTOBUF) {
            return !text.contains("package google.protobuf"); // Well-known types can decode to any JSON value.
        }
        try (JsonParser in = JsonCodec.FACTORY.createParser(text)) {
            in.nextToken();
            for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
                String value = in.nextTextValue();
                if (field.equals("type")) {
                    return (this == AVRO ? "record" : "object").equals(value);
                }
                in.skipChildren();
            }
            return false;
        } catch (IOException e) {
            return false;
        }
    }

    private Codec codec(String text, Map<String, String> references) throws IOException {
        return switch (this) {
            case AVRO -> new AvroCodec(text, references);
            case PROTOBUF -> new ProtobufCodec(text, references);
            case JSON -> new JsonCodec(text, references);
        };
    }

    interface LibraryCall<T> {
        T run() throws IOException;
    }

    /** Calls this format's library, which reports bad input with many kinds of exceptions. */
    <T> T guard(LibraryCall<T> call) throws SchemaException {
        try {
            return call.run();
        } catch (IOException | RuntimeException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof SchemaException explained) {
                    throw explained;
                }
            }
            throw new SchemaException(e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage(), e);
        } catch (StackOverflowError e) {
            throw new SchemaException("the schema or the data is nested too deeply", e);
        } catch (LinkageError e) { // an application that embeds a node can replace the libraries
            throw new SchemaException("the class path has no compatible " + this + " library: " + e, e);
        }
    }
}
