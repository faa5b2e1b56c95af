package io.braid.client.consumer;

import io.braid.protocol.keys.KeyListPosition;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyQuery;
import java.util.Optional;

/** The range, size and content of a page of {@link Consumer#keys}. Immutable. Each method throws an IllegalArgumentException for an invalid value. */
public final class KeyListOptions {
    private static final int DEFAULT_LIMIT = 100;

    /** A query for a placeholder topic. */
    private final KeyListQuery template;

    private KeyListOptions(byte[] prefix, Optional<KeyListPosition> after, int limit, boolean latest) {
        template = new KeyListQuery("", prefix, after, limit, latest, KeyQuery.DEFAULT_MAX_BYTES);
    }

    /** Lists all keys, in pages of 100. */
    public static KeyListOptions all() {
        return withPrefix(new byte[0]);
    }

    /** Lists the keys whose serialized form starts with some bytes, in pages of 100. */
    public static KeyListOptions withPrefix(byte[] prefix) {
        return new KeyListOptions(prefix.clone(), Optional.empty(), DEFAULT_LIMIT, false);
    }

    /** Continues at the {@link KeyListPage#next} of an earlier page. */
    public KeyListOptions after(String next) {
        return new KeyListOptions(
                template.prefix(), Optional.of(KeyListPosition.parse(next)), template.limit(), template.withContent());
    }

    /** Sets the maximum number of keys in a page, from 1 to 1,000. */
    public KeyListOptions limit(int keys) {
        return new KeyListOptions(template.prefix(), template.after(), keys, template.withContent());
    }

    /** Also returns the latest record of each key. A page then has up to 4 MiB of records, which only its first may exceed. */
    public KeyListOptions withLatest() {
        return new KeyListOptions(template.prefix(), template.after(), template.limit(), true);
    }

    KeyListQuery query(String topic) {
        return new KeyListQuery(
                topic,
                template.prefix(),
                template.after(),
                template.limit(),
                template.withContent(),
                template.maxBytes());
    }
}
