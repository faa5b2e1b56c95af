package io.braid.protocol.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.braid.protocol.text.Utf8;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Serializes a {@link JsonBody}, maps, iterables, streams, numbers, booleans and null as compact JSON, and any other object as a string. Uses only
 * Jackson's streaming API, which loads much faster than data binding. Thread-safe.
 */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactoryBuilder()
            .characterEscapes(new Escapes())
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .build();

    /** A value that is already JSON, and is written unchanged. */
    public record Raw(String json) {}

    private Json() {}

    public static String of(Object value) {
        StringWriter json = new StringWriter();
        try (JsonGenerator generator = FACTORY.createGenerator(json)) {
            write(value, generator);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return escapeUnpairedSurrogates(json.toString());
    }

    /** Writes a value with the escapes of another generator. The elements of a stream are computed one at a time. */
    public static void write(Object value, JsonGenerator generator) throws IOException {
        if (value == null || value instanceof Number || value instanceof Boolean) {
            generator.writeRawValue(String.valueOf(value));
        } else if (value instanceof Raw raw) {
            generator.writeRawValue(raw.json());
        } else if (value instanceof JsonBody body) {
            body.writeTo(generator);
        } else if (value instanceof Map<?, ?> map) {
            generator.writeStartObject();
            for (Map.Entry<?, ?> member : map.entrySet()) {
                generator.writeFieldName(String.valueOf(member.getKey()));
                write(member.getValue(), generator);
            }
            generator.writeEndObject();
        } else if (value instanceof Iterable<?> elements) {
            generator.writeStartArray();
            for (Object element : elements) {
                write(element, generator);
            }
            generator.writeEndArray();
        } else if (value instanceof Stream<?> elements) {
            generator.writeStartArray();
            for (Iterator<?> each = elements.iterator(); each.hasNext(); ) {
                write(each.next(), generator);
            }
            generator.writeEndArray();
        } else {
            generator.writeString(value.toString());
        }
    }

    /** Escapes unpaired surrogates, which Jackson passes through although UTF-8 cannot encode them. */
    public static String escapeUnpairedSurrogates(String json) {
        int at = Utf8.findUnpairedSurrogate(json, 0);
        if (at < 0) {
            return json;
        }
        StringBuilder escaped = new StringBuilder();
        int from = 0;
        for (; at >= 0; at = Utf8.findUnpairedSurrogate(json, from)) {
            escaped.append(json, from, at).append("\\u").append(Integer.toHexString(json.charAt(at)));
            from = at + 1;
        }
        return escaped.append(json, from, json.length()).toString();
    }

    /** JSON's standard escapes, except that backspace, form feed and DEL are written in hexadecimal. */
    private static final class Escapes extends CharacterEscapes {
        private static final long serialVersionUID = 1L;
        private final int[] codes = standardAsciiEscapesForJSON();

        Escapes() {
            codes['\b'] = ESCAPE_STANDARD;
            codes['\f'] = ESCAPE_STANDARD;
            codes[0x7f] = ESCAPE_STANDARD;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return codes;
        }

        @Override
        public SerializableString getEscapeSequence(int c) {
            return null;
        }
    }
}
