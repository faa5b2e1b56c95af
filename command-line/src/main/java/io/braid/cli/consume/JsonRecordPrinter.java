package io.braid.cli.consume;

import io.braid.broker.schema.Decoded;
import io.braid.cli.console.Console;
import io.braid.cli.console.JsonBytes;
import io.braid.client.RecordHeader;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.protocol.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prints each record as a JSON object. Bytes that are not valid UTF-8 are encoded in base64, in a field whose name ends
 * in {@code Base64}. Decoded keys and values are additional fields, so the output can still be loaded.
 */
record JsonRecordPrinter(Console console, Optional<RecordDecoder> decoder) implements RecordPrinter {

    @Override
    public void print(ConsumerRecord<byte[], byte[]> record) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("topic", record.topic());
        line.put("partition", record.partition());
        line.put("offset", record.offset());
        line.put("timestamp", record.timestampMs());
        JsonBytes.put(line, "key", record.key());
        JsonBytes.put(line, "value", record.value());
        List<Map<String, Object>> headers = new ArrayList<>();
        for (RecordHeader header : record.headers()) {
            Map<String, Object> member = new LinkedHashMap<>();
            member.put("name", header.key());
            JsonBytes.put(member, "value", header.value());
            headers.add(member);
        }
        if (!headers.isEmpty()) {
            line.put("headers", headers);
        }
        decoder.flatMap(schemas -> schemas.key(record)).ifPresent(key -> line.put("decodedKey", raw(key)));
        decoder.flatMap(schemas -> schemas.value(record)).ifPresent(value -> line.put("decodedValue", raw(value)));
        console.line(Json.of(line));
    }

    private static Json.Raw raw(Decoded decoded) {
        return new Json.Raw(decoded.toJson(false));
    }
}
