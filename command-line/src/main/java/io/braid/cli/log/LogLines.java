package io.braid.cli.log;

import io.braid.cli.console.Console;
import io.braid.cli.console.JsonBytes;
import io.braid.log.entry.EntryType;
import io.braid.log.inspect.InspectedEntry;
import io.braid.log.table.CopyNote;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.DecompressionLimitException;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Prints an item of a log as its kind followed by {@code name=value} pairs, or as a JSON object with a {@code kind}
 * field.
 */
record LogLines(Console console, boolean json) {
    /** The largest key or value to print, since formatting makes many copies. Above it, only the size is shown. */
    private static final long MAX_PRINTED_BYTES = Runtime.getRuntime().maxMemory() / 64;

    void print(String kind, Map<String, Object> members) {
        if (json) {
            console.line(Json.of(Fields.of("kind", kind).withAll(members)));
            return;
        }
        StringBuilder text = new StringBuilder(kind);
        members.forEach((name, value) ->
                text.append(' ').append(name).append('=').append(value instanceof CharSequence ? plain(value) : value));
        console.line(text.toString());
    }

    /** Quotes a string as in JSON if it is empty or contains spaces, control characters or quotes. */
    private static String plain(Object value) {
        String text = value.toString();
        return text.isEmpty() || text.chars().anyMatch(c -> c <= ' ' || c == '"') ? Json.of(text) : text;
    }

    /** Prints an entry. Only entries with valid checksums reach this method. */
    void entry(InspectedEntry entry) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("lsn", entry.lsn());
        line.put("epoch", entry.leaderEpoch());
        line.put("type", entry.type());
        line.put("topicId", entry.topicId().toString());
        line.put("partition", entry.partition());
        if (entry.batch().isPresent()) {
            ByteBuffer batch = entry.batch().get();
            line.put("baseOffset", BatchHeader.baseOffset(batch, 0));
            line.put("lastOffset", BatchHeader.lastOffset(batch, 0));
            line.put("records", BatchHeader.count(batch, 0));
            line.put("maxTimestamp", BatchHeader.maxTimestamp(batch, 0));
            line.put("producerId", BatchHeader.producerId(batch, 0));
            line.put("producerEpoch", BatchHeader.producerEpoch(batch, 0));
            line.put("baseSequence", BatchHeader.baseSequence(batch, 0));
            line.put("codec", codec(batch));
            line.put("bytes", BatchHeader.sizeInBytes(batch, 0));
            if (entry.copied()) {
                line.put("copied", true);
            }
        } else if (entry.type().equals(EntryType.COPY_NOTE.displayName())) {
            line.put("fault", (int) CopyNote.fault(entry.offset()));
            line.put("syncedMs", CopyNote.syncedMs(entry.offset()));
            line.put("dropsTransaction", (entry.offset() & CopyNote.DROP_TRANSACTION) != 0);
        } else {
            line.put("offset", entry.offset());
        }
        line.put("position", entry.position());
        line.put("crc", "ok");
        print("entry", line);
    }

    private static String codec(ByteBuffer batch) {
        try {
            return CompressionType.forId(BatchHeader.compression(batch, 0)).name;
        } catch (IllegalArgumentException e) {
            return "unknown";
        }
    }

    void records(ByteBuffer batch) {
        try (RecordInput record = RecordInput.ofStored(batch, 0, BufferSupplier.NO_CACHING)) {
            while (record.next()) {
                Map<String, Object> line = new LinkedHashMap<>();
                line.put("offset", record.offset());
                line.put("timestamp", record.timestamp());
                put(line, "key", record);
                put(line, "value", record);
                line.put("headers", record.readVarint());
                print("record", line);
            }
        } catch (DecompressionLimitException e) {
            print("skipped", Map.of("reason", e.getMessage()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void put(Map<String, Object> line, String name, RecordInput record) throws IOException {
        int length = record.readVarint();
        if (length < 0) {
            line.put(name, null);
            return;
        }
        if (length > MAX_PRINTED_BYTES) {
            record.skip(length);
            line.put(name + "Bytes", length);
            return;
        }
        byte[] copy = new byte[length];
        record.read(copy, length);
        JsonBytes.put(line, name, copy);
    }
}
