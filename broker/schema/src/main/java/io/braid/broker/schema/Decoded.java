package io.braid.broker.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * The outcome of decoding a key or value: either JSON or an error.
 *
 * @param format {@code avro}, {@code protobuf} or {@code json}; empty if the schema is unavailable
 * @param json one line of JSON, or its start if it is truncated
 */
public record Decoded(
        SchemaId schema, Optional<String> format, Optional<String> json, boolean truncated, Optional<String> error) {
    private static final int MAX_ERROR_CHARS = 300;

    public static Decoded of(ParsedSchema schema, Encoded data) {
        Optional<String> format = Optional.of(schema.format().lowerCaseName());
        try {
            return new Decoded(data.schema(), format, Optional.of(schema.decode(data)), false, Optional.empty());
        } catch (SchemaException e) {
            return failed(data.schema(), format, e.getMessage());
        }
    }

    public static Decoded failed(SchemaId schema, Optional<String> format, String reason) {
        return new Decoded(schema, format, Optional.empty(), false, Optional.of(start(reason, MAX_ERROR_CHARS)));
    }

    /** Returns this outcome with at most the given length of JSON. */
    public Decoded truncate(int maxChars) {
        return json.filter(text -> text.length() > maxChars)
                .map(text -> new Decoded(schema, format, Optional.of(start(text, maxChars)), true, error))
                .orElse(this);
    }

    private static String start(String text, int maxChars) {
        int end = Math.min(text.length(), maxChars);
        return text.substring(0, end > 0 && Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end);
    }

    /** Returns the length of the JSON or the error. */
    public int chars() {
        return json.or(() -> error).orElse("").length();
    }

    /**
     * Returns this outcome as a JSON object.
     *
     * @param asText whether to write the content as a string instead of embedding it
     */
    public String toJson(boolean asText) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JsonCodec.FACTORY.createGenerator(text)) {
            write(out, asText);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private void write(JsonGenerator out, boolean asText) throws IOException {
        out.writeStartObject();
        if (schema.guid().isPresent()) {
            out.writeStringField("schemaGuid", schema.toString());
        } else {
            out.writeNumberField("schemaId", schema.number());
        }
        if (format.isPresent()) {
            out.writeStringField("format", format.get());
        }
        if (error.isPresent()) {
            out.writeStringField("error", error.get());
        } else if (asText || truncated) {
            out.writeStringField("content", json.orElseThrow());
        } else {
            out.writeFieldName("content");
            out.writeRawValue(json.orElseThrow());
        }
        if (truncated) {
            out.writeBooleanField("truncated", true);
        }
        out.writeEndObject();
    }
}
