package io.braid.broker.http.record;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.filter.FieldFilter;
import java.io.IOException;
import java.util.Optional;

/** Writes records as JSON. Stateless. */
final class RecordJson {
    private RecordJson() {}

    static void write(JsonGenerator out, StoredRecord record, ValueFormat format) throws IOException {
        out.writeStartObject();
        writeFields(out, record, format);
        out.writeEndObject();
    }

    static void write(JsonGenerator out, FieldFilter.Unevaluated skipped) throws IOException {
        out.writeStartObject();
        out.writeNumberField("records", skipped.records());
        out.writeNumberField("partition", skipped.partition());
        out.writeNumberField("offset", skipped.offset());
        out.writeStringField("reason", skipped.reason());
        out.writeEndObject();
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
