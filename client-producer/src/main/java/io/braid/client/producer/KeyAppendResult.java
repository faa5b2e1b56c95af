package io.braid.client.producer;

import java.util.List;

/**
 * The result of a successful {@linkplain Producer#sendIfVersionIs(String, List) conditional append to a key}.
 *
 * @param version the key's new version, for your next conditional append
 * @param records the location of each record, in order
 */
public record KeyAppendResult(String version, List<RecordMetadata> records) {
    public KeyAppendResult {
        records = List.copyOf(records);
    }
}
