package io.braid.broker.http.record.write;

import io.braid.broker.http.api.HttpError;
import io.braid.broker.writer.KeyWrite;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyVersion;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * One element of the body of {@code POST /v1/append}. Immutable.
 *
 * @param records empty if the key is only read
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record AppendItem(
        String topic,
        byte[] key,
        Optional<KeyVersion> ifVersion,
        Optional<Boolean> ifExists,
        OptionalLong ifLastErasure,
        List<NewRecord> records) {
    /** Accepts a version with or without the quotes of an ETag. */
    static KeyVersion version(String text, String fieldPath) {
        boolean quoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"");
        try {
            return KeyVersion.parse(quoted ? text.substring(1, text.length() - 1) : text);
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid(fieldPath + ": " + e.getMessage());
        }
    }

    /** @param where the element's path in errors */
    AppendItem checked(String where) {
        if (topic == null || key == null) {
            throw HttpError.invalid(where + (topic == null ? ".topic" : ".key") + " is missing");
        }
        if (ifVersion.isPresent() && ifExists.isPresent()) {
            throw HttpError.invalid(where + " has both ifVersion and ifExists; keep one");
        }
        if (ifLastErasure.isPresent() && (ifVersion.isEmpty() || records.isEmpty())) {
            throw HttpError.invalid(where + " has ifLastErasure without ifVersion or records; add those, or remove it");
        }
        if (records.isEmpty() && ifVersion.isEmpty() && ifExists.isEmpty()) {
            throw HttpError.invalid(where + " has neither records nor a condition; add one, or remove the element");
        }
        for (int i = 0; i < records.size(); i++) {
            if (records.get(i).record().key() != null
                    || records.get(i).partition().isPresent()) {
                throw HttpError.invalid(where + ".records[" + i + "] has a key or a partition; remove it, because "
                        + where + ".key determines both");
            }
        }
        return this;
    }

    /** Counts the key for each record, because each will have a copy. */
    public long heldBytes() {
        return key.length
                + records.stream()
                        .mapToLong(record -> record.heldBytes() + key.length)
                        .sum();
    }

    public KeyWrite toWrite(TopicImage image, boolean indexed) {
        List<SimpleRecord> keyed =
                records.stream().map(record -> record.withKey(key).record()).toList();
        Optional<KeyVersion> version = ifLastErasure.isEmpty()
                ? ifVersion
                : ifVersion.map(given -> given.unerasedSince(ifLastErasure.getAsLong()));
        return new KeyWrite(image, indexed, key, OptionalInt.empty(), version, ifExists, keyed);
    }
}
