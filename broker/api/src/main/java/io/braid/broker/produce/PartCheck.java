package io.braid.broker.produce;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.key.RecordPart;
import io.braid.broker.config.value.SchemaValidation;
import io.braid.broker.config.value.SubjectStrategy;
import io.braid.broker.schema.Encoded;
import io.braid.broker.schema.ParsedSchema;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.SchemaFormat;
import io.braid.image.SchemaSubject;
import io.braid.image.SchemaVersion;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    private final String topic;
    private final String subjectName;
    private final SubjectStrategy strategy;
    private final boolean payloads;
    private final byte[] headerName;

    /** The strategy's decisions in this batch, by schema id. Null until the first one. */
    private Map<Integer, Boolean> admitted;

    /** The last schema that a record selected. The topic accepts it. */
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
        this.topic = topic;
        part = settings.part();
        strategy = settings.strategy();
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
        admitted = null;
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
        return acceptsPlainJson(index, in, at, length);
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

    /** Accepts any live JSON Schema of the subject, so that a new version does not stop running producers. */
    private boolean acceptsPlainJson(int index, ByteBuffer in, int at, int length) {
        if (plainJson && mismatch(in.slice(at, length), Optional.empty()).isEmpty()) {
            return true;
        }
        Optional<SchemaSubject> subject = batch.table().subject(subjectName);
        if (subject.flatMap(SchemaSubject::latest).isEmpty()) {
            return reject(
                    index,
                    strategy == SubjectStrategy.TOPIC_NAME
                            ? "needs a schema, but subject " + subjectName + " has no version; register one"
                            : "has no schema id; serialize it with " + strategy.label(),
                    payloads);
        }
        List<SchemaVersion> versions = payloads ? subject.orElseThrow().versions() : List.of();
        String newestProblem = null;
        for (int i = versions.size() - 1; i >= 0 && (newestProblem == null || batch.canContinue()); i--) {
            SchemaVersion version = versions.get(i);
            if (!version.deleted() && batch.table().schemaOf(version).format().equals(SchemaFormat.JSON.name())) {
                select(version.id());
                Optional<String> problem = mismatch(in.slice(at, length), Optional.empty());
                if (problem.isEmpty()) {
                    plainJson = true;
                    return true;
                }
                newestProblem = newestProblem == null || !batch.canContinue() ? problem.get() : newestProblem;
            }
        }
        return newestProblem == null
                ? reject(index, "has no schema id; serialize it with a version of subject " + subjectName, false)
                : reject(index, newestProblem, true);
    }

    private boolean isVersion(int candidate) {
        if (strategy == SubjectStrategy.TOPIC_NAME) {
            return isInSubject(candidate);
        }
        admitted = admitted == null ? new HashMap<>() : admitted;
        return admitted.computeIfAbsent(
                candidate, key -> isInSubject(key) || strategy.admits(batch.table(), topic, key));
    }

    private boolean isInSubject(int candidate) {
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
        Optional<String> problem = mismatch(payload, headerRest);
        return problem.isEmpty() || reject(index, problem.get(), false);
    }

    /** Returns the reason why a payload does not match the selected schema. */
    private Optional<String> mismatch(ByteBuffer payload, Optional<ByteBuffer> headerRest) {
        try {
            if (parsed == null) {
                parsed = batch.parsed((int) id);
            }
            batch.validate(parsed, payload, headerRest);
            return Optional.empty();
        } catch (SchemaException e) {
            String source = isInSubject((int) id) ? " of subject " + subjectName : "";
            return Optional.of("does not match schema " + id + source + ": " + e.getMessage());
        }
    }

    private boolean rejectUnknown(int index, String schema) {
        String others = strategy == SubjectStrategy.TOPIC_NAME
                ? "; if the serializer names subjects after records, set " + part.strategyKey() + " on the topic"
                : " or of a subject of " + strategy.label();
        return reject(
                index, "has schema " + schema + ", which is not a version of subject " + subjectName + others, true);
    }

    private boolean reject(int index, String problem, boolean mayBeStale) {
        batch.onInvalid(index, "the " + part.label() + " " + problem, mayBeStale);
        return false;
    }
}
