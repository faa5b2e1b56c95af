package io.braid.broker.http.record;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.filter.FieldFilter;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.JsonBody;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;

/** Writes records as JSON. Stateless. */
final class RecordJson {
    private RecordJson() {}

    static JsonBody of(StoredRecord record, ValueFormat format) {
        return out -> write(out, record, format);
    }

    static JsonBody of(Collection<StoredRecord> records, ValueFormat format) {
        return out -> {
            out.writeStartArray();
            for (StoredRecord record : records) {
                write(out, record, format);
            }
            out.writeEndArray();
        };
    }

    private static void write(JsonGenerator out, StoredRecord record, ValueFormat format) throws IOException {
        out.writeStartObject();
        writeFields(out, record, format);
        out.writeEndObject();
    }

    static Fields of(FieldFilter.Unevaluated skipped) {
        return Fields.of("records", skipped.records())
                .with("partition", skipped.partition())
                .with("offset", skipped.offset())
                .with("reason", skipped.reason());
    }

    static void writeFields(JsonGenerator out, StoredRecord record, ValueFormat format) throws IOException {
        out.writeNumberField("partition", record.partition());
        out.writeNumberField("offset", record.offset());
        out.writeNumberField("timestamp", record.timestampMs());
        ValueFormat besides = format == ValueFormat.BASE64 ? format : ValueFormat.TEXT;
        out.writeFieldName("key");
        besides.write(out, record.key());
        out.writeFieldName("value");
        format.write(out, record.value());
        writeDecoded(out, "decodedKey", record.decodedKey(), format);
        writeDecoded(out, "decodedValue", record.decodedValue(), format);
        if (record.displayKey().isPresent()) {
            out.writeFieldName("displayKey");
            besides.write(out, record.displayKey());
        }
        if (record.displayValue().isPresent()) {
            out.writeFieldName("displayValue");
            format.write(out, record.displayValue());
        }
        out.writeArrayFieldStart("headers");
        for (StoredRecord.Header header : record.headers()) {
            out.writeStartObject();
            out.writeStringField("name", header.name());
            out.writeFieldName("value");
            besides.write(out, header.value());
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeNumberField("size", record.sizeBytes());
        if (record.isTruncated()) {
            out.writeBooleanField("truncated", true);
        }
    }

    private static void writeDecoded(JsonGenerator out, String field, Optional<Decoded> decoded, ValueFormat format)
            throws IOException {
        if (decoded.isPresent()) {
            out.writeFieldName(field);
            out.writeRawValue(decoded.get().toJson(format == ValueFormat.TEXT));
        }
    }
}
