package io.braid.broker.http.record.format;

import io.braid.broker.http.ResponseBuffer;
import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.filter.FieldFilter;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Optional;

/** Writes records as JSON. Stateless. */
public final class RecordJson {
    private RecordJson() {}

    public static void write(ResponseBuffer out, Collection<StoredRecord> records, ValueFormat format) {
        String separator = "";
        out.write('[');
        for (StoredRecord record : records) {
            write(out.put(separator), record, format);
            separator = ",";
        }
        out.write(']');
    }

    public static void write(ResponseBuffer out, StoredRecord record, ValueFormat format) {
        writeOpen(out, record, format);
        out.write('}');
    }

    public static Fields of(FieldFilter.Unevaluated skipped) {
        return Fields.of("records", skipped.records())
                .with("partition", skipped.partition())
                .with("offset", skipped.offset())
                .with("reason", skipped.reason());
    }

    /** Omits the closing brace, so that the caller can add fields. */
    static void writeOpen(ResponseBuffer out, StoredRecord record, ValueFormat format) {
        out.put("{\"partition\":").putNumber(record.partition());
        out.put(",\"offset\":").putNumber(record.offset());
        out.put(",\"timestamp\":").putNumber(record.timestampMs());
        ValueFormat besides = format.forKeys();
        besides.write(out.put(",\"key\":"), record.key());
        format.write(out.put(",\"value\":"), record.value());
        writeDecoded(out, ",\"decodedKey\":", record.decodedKey(), format);
        writeDecoded(out, ",\"decodedValue\":", record.decodedValue(), format);
        if (record.displayKey().isPresent()) {
            besides.write(out.put(",\"displayKey\":"), record.displayKey());
        }
        if (record.displayValue().isPresent()) {
            format.write(out.put(",\"displayValue\":"), record.displayValue());
        }
        out.put(",\"headers\":[");
        for (int i = 0; i < record.headers().size(); i++) {
            StoredRecord.Header header = record.headers().get(i);
            byte[] name = header.name().getBytes(StandardCharsets.UTF_8);
            ValueFormat.writeString(out.put(i == 0 ? "{\"name\":" : ",{\"name\":"), name, name.length);
            besides.write(out.put(",\"value\":"), header.value());
            out.write('}');
        }
        out.put("],\"size\":").putNumber(record.sizeBytes());
        if (record.isTruncated()) {
            out.put(",\"truncated\":true");
        }
    }

    private static void writeDecoded(ResponseBuffer out, String prefix, Optional<Decoded> decoded, ValueFormat format) {
        if (decoded.isPresent()) {
            out.put(prefix).putJson(new Json.Raw(decoded.get().toJson(format == ValueFormat.TEXT)));
        }
    }
}
