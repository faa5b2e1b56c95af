package io.braid.cli.consume;

import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.Encoded;
import io.braid.broker.schema.SchemaId;
import io.braid.broker.schema.remote.SchemaRegistry;
import io.braid.client.RecordHeader;
import io.braid.client.consumer.ConsumerRecord;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decodes keys and values, and waits for the schemas that they need. Returns empty for data that names no schema. */
final class RecordDecoder {
    /** Other binary data can resemble any number of ids, so decoding by default stops its lookups after this many. */
    private static final int MAX_UNKNOWN_IDS = 100;

    private final SchemaRegistry registry;
    private final boolean explicit;
    private final Set<SchemaId> unknown = new HashSet<>();

    /** @param explicit whether the user requested decoding; otherwise an unavailable schema is not an error */
    RecordDecoder(SchemaRegistry registry, boolean explicit) {
        this.registry = registry;
        this.explicit = explicit;
    }

    Optional<Decoded> key(ConsumerRecord<byte[], byte[]> record) {
        return decode(record.key(), record.headers(), Encoded.KEY_HEADER);
    }

    Optional<Decoded> value(ConsumerRecord<byte[], byte[]> record) {
        return decode(record.value(), record.headers(), Encoded.VALUE_HEADER);
    }

    private Optional<Decoded> decode(byte[] bytes, List<RecordHeader> headers, String headerName) {
        byte[] schema = null;
        for (RecordHeader header : headers) {
            schema = header.key().equals(headerName) ? header.value() : schema;
        }
        return Encoded.of(bytes == null ? null : ByteBuffer.wrap(bytes), schema).flatMap(this::decode);
    }

    private Optional<Decoded> decode(Encoded data) {
        Decoded decoded = registry.decode(data);
        if (decoded.format().isEmpty() && unknown.size() < MAX_UNKNOWN_IDS) {
            registry.load(data.schema()).join();
            decoded = registry.decode(data);
        }
        if (explicit || decoded.format().isPresent()) {
            return Optional.of(decoded);
        }
        if (unknown.size() < MAX_UNKNOWN_IDS) {
            unknown.add(data.schema());
        }
        return Optional.empty();
    }
}
