package io.braid.broker.produce;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.braid.broker.config.RecordPart;
import io.braid.broker.config.SchemaValidation;
import io.braid.broker.config.TopicSettings;
import io.braid.broker.schema.Encoded;
import io.braid.broker.schema.ParsedSchema;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.SchemaFormat;
import io.braid.image.SchemaSubject;
import io.braid.image.SchemaVersion;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/**
 * Validates either the keys or the values for a {@link SchemaCheck}. It reads the formats of {@link Encoded} in place,
 * and remembers the last schema, because consecutive records rarely differ. Used by one thread at a time.
 */
final class PartCheck {
    static final int ID_BYTES = 1 + Integer.BYTES;

    /** The longest schema header, which leaves room for the indexes of a deeply nested Protobuf message. */
    static final int MAX_HEADER_BYTES = 512;

    private static final int GUID_BYTES = 1 + 2 * Long.BYTES;
    private static final byte[] KEY_HEADER = Encoded.KEY_HEADER.getBytes(US_ASCII);
    private static final byte[] VALUE_HEADER = Encoded.VALUE_HEADER.getBytes(US_ASCII);

    /** Differs from every 32-bit id. */
    private static final long NO_ID = Long.MIN_VALUE;

    private final SchemaCheck batch;
    private final RecordPart part;
    private final String subjectName;
    private final boolean payloads;
    private final byte[] headerName;

    /** The last schema that a record selected. It is a version of the subject. */
    private long id = NO_ID;

    private Uuid guid;
    private boolean plainJson;
    private ParsedSchema parsed;

    /** The index of the record to which {@link #header} belongs, or -1. */
    private int headerIndex = -1;

    private ByteBuffer header;
    private int headerAt;
    private int headerLength;

    PartCheck(SchemaCheck batch, String topic, TopicSettings.Schema settings) {
        this.batch = batch;
        part = settings.part();
        subjectName = settings.subject().orElseGet(() -> part.defaultSubject(topic));
        payloads = settings.validation() == SchemaValidation.PAYLOAD;
        headerName = part == RecordPart.KEY ? KEY_HEADER : VALUE_HEADER;
    }

    boolean readsPayloads() {
        return payloads;
    }

    void reset() {
        select(NO_ID);
        headerIndex = -1;
        header = null;
    }

    boolean isHeader(ByteBuffer in, int at, int length) {
        boolean equal = length == headerName.length;
        for (int i = 0; equal && i < length; i++) {
            equal = in.get(at + i) == headerName[i];
        }
        return equal;
    }

    /** As in deserializers, the last header applies. */
    void onHeader(int index, ByteBuffer in, int at, int length) {
        headerIndex = length < 0 ? -1 : index;
        header = in;
        headerAt = at;
        headerLength = length;
    }

    /** Validates a key or value that is not null, and reports any problem to the batch. */
    boolean accepts(int index, ByteBuffer in, int at, int length) {
        return (!payloads && headerIndex != index && hasId(in, at, length) && in.getInt(at + 1) == id)
                || acceptsAny(index, in, at, length);
    }

    private static boolean hasId(ByteBuffer in, int at, int length) {
        return length >= ID_BYTES && in.get(at) == 0;
    }

    private boolean acceptsAny(int index, ByteBuffer in, int at, int length) {
        if (payloads && length > SchemaValidator.MAX_PAYLOAD_BYTES) {
            return reject(
                    index,
                    "has " + length + " bytes, but " + part.validationKey() + "=payload accepts at most "
                            + SchemaValidator.MAX_PAYLOAD_BYTES,
                    false);
        }
        if (headerIndex == index) {
            return acceptsWithHeader(index, in, at, length);
        }
        if (hasId(in, at, length)) {
            return selectId(index, in.getInt(at + 1))
                    && (!payloads || matches(index, in.slice(at + ID_BYTES, length - ID_BYTES), Optional.empty()));
        }
        return selectPlainJson(index) && matches(index, in.slice(at, length), Optional.empty());
    }

    private boolean acceptsWithHeader(int index, ByteBuffer in, int at, int length) {
        boolean byGuid = headerLength >= GUID_BYTES && header.get(headerAt) == 1;
        if (headerLength > MAX_HEADER_BYTES || !(byGuid || hasId(header, headerAt, headerLength))) {
            return reject(index, "has a malformed " + new String(headerName, US_ASCII) + " header", false);
        }
        boolean known = byGuid
                ? selectGuid(index, header.getLong(headerAt + 1), header.getLong(headerAt + 1 + Long.BYTES))
                : selectId(index, header.getInt(headerAt + 1));
        if (!known || !payloads) {
            return known;
        }
        int read = byGuid ? GUID_BYTES : ID_BYTES;
        return matches(index, in.slice(at, length), Optional.of(header.slice(headerAt + read, headerLength - read)));
    }

    private boolean selectId(int index, int named) {
        if (named != id && !isVersion(named)) {
            return rejectUnknown(index, "id " + named);
        }
        select(named);
        return true;
    }

    private boolean selectGuid(int index, long high, long low) {
        if (guid != null && guid.getMostSignificantBits() == high && guid.getLeastSignificantBits() == low) {
            return true;
        }
        Uuid named = new Uuid(high, low);
        for (int candidate : batch.table().idsOf(named)) {
            if (isVersion(candidate)) {
                select(candidate);
                guid = named;
                return true;
            }
        }
        return rejectUnknown(index, "GUID " + new UUID(high, low));
    }

    private boolean selectPlainJson(int index) {
        if (plainJson) {
            return true;
        }
        Optional<SchemaVersion> latest = batch.table().subject(subjectName).flatMap(SchemaSubject::latest);
        if (latest.isEmpty()) {
            return reject(
                    index, "needs a schema, but subject " + subjectName + " has no version; register one", payloads);
        }
        String format = batch.table().schemaOf(latest.get()).format();
        if (!payloads || !format.equals(SchemaFormat.JSON.name())) {
            return reject(index, "has no schema id; serialize it with a version of subject " + subjectName, false);
        }
        select(latest.get().id());
        plainJson = true;
        return true;
    }

    private boolean isVersion(int candidate) {
        Optional<SchemaSubject> subject = batch.table().subject(subjectName);
        return subject.isPresent() && subject.get().hasLiveId(candidate);
    }

    private void select(long newId) {
        if (newId != id) {
            parsed = null;
        }
        id = newId;
        guid = null;
        plainJson = false;
    }

    private boolean matches(int index, ByteBuffer payload, Optional<ByteBuffer> headerRest) {
        try {
            if (parsed == null) {
                parsed = batch.parsed((int) id);
            }
            batch.validate(parsed, payload, headerRest);
            return true;
        } catch (SchemaException e) {
            return reject(
                    index,
                    "does not match schema " + id + " of subject " + subjectName + ": " + e.getMessage(),
                    plainJson);
        }
    }

    private boolean rejectUnknown(int index, String schema) {
        return reject(index, "has schema " + schema + ", which is not a version of subject " + subjectName, true);
    }

    private boolean reject(int index, String problem, boolean mayBeStale) {
        batch.onInvalid(index, "the " + part.label() + " " + problem, mayBeStale);
        return false;
    }
}
