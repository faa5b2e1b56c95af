package io.braid.broker.produce;

import io.braid.broker.access.Caller;
import io.braid.broker.data.Write;
import io.braid.broker.data.WriteResult;
import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.shard.append.TransactionalWriter;
import io.braid.broker.shard.replica.ClientAppend;
import io.braid.broker.shard.replica.EndCheck;
import io.braid.broker.shard.replica.KeyCheck;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.Precondition;
import io.braid.broker.shard.replica.StreamCheck;
import io.braid.image.ClusterImage;
import io.braid.image.SchemaTable;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import io.braid.log.config.Durability;
import io.braid.protocol.AppendCondition;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.stream.LeaderEpochTag;
import io.braid.protocol.stream.StreamChange;
import io.braid.protocol.stream.StreamStatus;
import io.braid.protocol.text.KeyText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * One partition of a produce request, with its records, validation result and append.
 *
 * <p>Owned by the event loop until the append is submitted to a shard, and again once the request is complete.
 */
final class PartitionProduce extends ResolvedPartition {
    /** The estimated heap usage of a rejected record's entry in the response, including a short message. */
    static final long BAD_RECORD_BYTES = 256;

    private static final int SHORT_MESSAGE_CHARS = 192;

    private final ByteBuffer records;
    private final int sizeBytes;
    private final OptionalLong expectedEndOffset;
    private final int expectedEpoch;
    private final boolean wantsEpoch;
    private final boolean forwarded;
    private Optional<KeyVersion> expectedVersion = Optional.empty();
    private List<KeyRequirement> required = List.of();
    private StreamCheck stream = StreamCheck.PLAIN;
    private long placement;
    private boolean arriving;
    private boolean followsMove;
    private boolean submitted;
    private TopicRules.Settings settings;
    private Errors error = Errors.NONE;
    private String message;
    private List<CheckedBatch.BadRecord> badRecords = List.of();
    private CheckedBatch checked;
    private ClientAppend append;
    private Optional<TransactionalWriter> writer = Optional.empty();

    /** @param forwarded whether the request came through a gateway */
    PartitionProduce(ProduceRequestData.PartitionProduceData sent, boolean forwarded) {
        super(sent.index());
        this.forwarded = forwarded;
        this.records = sent.records() == null ? null : ((MemoryRecords) sent.records()).buffer();
        this.sizeBytes = records == null ? 0 : records.remaining();
        this.expectedEndOffset = AppendCondition.of(sent);
        this.expectedEpoch = expectedEndOffset.isPresent() ? AppendCondition.epochOf(sent) : -1;
        this.wantsEpoch = !sent.unknownTaggedFields().isEmpty() && LeaderEpochTag.in(sent) >= 0;
        try {
            expectedVersion = KeyCondition.of(sent);
            required = KeyRequirement.of(sent);
        } catch (IllegalArgumentException e) {
            reject(Errors.INVALID_REQUEST, e.getMessage());
        }
    }

    PartitionProduce(Write write) {
        super(write.partition());
        this.forwarded = false;
        this.records = write.batch().slice();
        this.sizeBytes = records.remaining();
        this.expectedEndOffset = write.expectedEnd();
        this.expectedEpoch = write.expectedEpoch();
        this.wantsEpoch = true;
        this.expectedVersion = write.expectedVersion();
        this.required = write.keys();
    }

    /** Returns the size of the records received, which is positive if they passed validation. */
    int sizeBytes() {
        return sizeBytes;
    }

    void routeTo(TopicImage topic, Uuid id, TopicRules.Settings rules) {
        resolve(topic, id);
        KeyPlacement keys = topic.keyPlacement();
        placement = keys.fingerprint();
        boolean readsKeys = keys.hasHomes() && (rules.keyIndex() || keys.partitionCount() > 1);
        settings = readsKeys
                ? rules.with(rules.batch()
                        .with(new KeyScan.Rules(keys, partition(), rules.keyIndex(), expectedVersion.isPresent())))
                : rules;
        if (expectedVersion.isPresent()) {
            checkVersion(topic, expectedVersion.get());
        }
        for (int i = 0; i < required.size() && error == Errors.NONE; i++) {
            checkRequirement(topic, required.get(i));
        }
    }

    private void checkRequirement(TopicImage topic, KeyRequirement one) {
        checkVersion(topic, expected(one));
        if (error == Errors.NONE && expectedVersion.isPresent()) {
            reject(Errors.INVALID_REQUEST, "the batch has both a key condition and a list of them; send only the list");
        } else if (error == Errors.NONE && topic.keyPlacement().home(one.key()) != partition()) {
            reject(
                    KeyCondition.CONFLICT,
                    "the key " + KeyText.quote(one.key()) + " does not belong in partition " + partition() + " of "
                            + topic.name() + "; read the key again");
        }
    }

    private KeyVersion expected(KeyRequirement one) {
        return one.version().orElseGet(() -> KeyVersion.absent(topicId(), placement));
    }

    /** Returns whether the client has sent a condition on any key. */
    boolean dependsOnKeys() {
        return expectedVersion.isPresent() || !required.isEmpty();
    }

    /** Returns the change of the batch, which need not be valid. */
    StreamChange change() {
        return records == null || records.remaining() < BatchHeader.SIZE
                ? StreamChange.NONE
                : StreamChange.in(records, records.position());
    }

    /** Prepares the leader's check of the stream's state. Follows {@link #routeTo}. */
    void routeToStream(ClusterImage image, TopicImage topic, LongSupplier wallMs) {
        StreamChange change = change();
        stream = StreamCheck.of(change, image, topic, wallMs);
        if (change.isNone()) {
            if (sizeBytes >= BatchHeader.SIZE
                    && BatchHeader.magic(records, records.position()) == BatchHeader.MAGIC
                    && StreamChange.isFlagged(records, records.position())) {
                reject(
                        Errors.CORRUPT_MESSAGE,
                        "the batch has the stream attribute, but no valid " + StreamChange.HEADER + " header");
            } else if (isVoid() && (dependsOnKeys() || BatchHeader.isTransactional(records, records.position()))) {
                reject(Errors.INVALID_RECORD, "a void id cannot be part of a transaction or depend on a key");
            } else if (isVoid()) {
                checked = CheckedBatch.accepted(withoutRecords());
            }
        } else if (BatchHeader.isTransactional(records, records.position())
                || (change.has(StreamChange.NO_MESSAGES) && dependsOnKeys())) {
            reject(Errors.INVALID_RECORD, "this change of a stream cannot be part of a transaction or depend on a key");
        } else if (change.has(StreamChange.CLOSES | StreamChange.INITIAL) && !StreamSettings.isStream(topic)) {
            reject(
                    Errors.INVALID_REQUEST,
                    "topic " + topic.name() + " cannot be closed, because it was created without "
                            + StreamSettings.CONTENT_TYPE);
        } else if (change.has(StreamChange.NO_MESSAGES)) {
            checked = CheckedBatch.accepted(change.isQuery() ? withoutRecords() : change.marker(wallMs.getAsLong()));
        }
    }

    private boolean isVoid() {
        return sizeBytes >= BatchHeader.SIZE
                && CommandId.isCommand(BatchHeader.producerId(records, records.position()))
                && BatchHeader.baseSequence(records, records.position()) == CommandId.VOID;
    }

    /** Returns the batch of a query or of a void id. With a command id, a query asks for that command instead of the stream's status. */
    private ByteBuffer withoutRecords() {
        ByteBuffer query = PartitionAppend.noBatch();
        long producerId = BatchHeader.producerId(records, records.position());
        if (CommandId.isCommand(producerId)) {
            BatchHeader.setProducer(
                    query, 0, producerId, (short) 0, BatchHeader.baseSequence(records, records.position()));
        }
        return query;
    }

    /** Returns the status if the stream's state kept the batch from being stored, and otherwise null. */
    StreamStatus streamStatus() {
        return append == null
                ? null
                : append.verdict().map(Precondition.Verdict::stream).orElse(null);
    }

    /** Returns the partition's leader epoch if the client wants it and the batch has reached a shard, or else -1. */
    int reportedEpoch(ClusterImage image) {
        if (!wantsEpoch || append == null) {
            return -1;
        }
        return append.leaderEpoch() >= 0
                ? append.leaderEpoch()
                : image.shard(shardId())
                        .map(shard -> leaderEpoch(shard.leaderEpoch()))
                        .orElse(-1);
    }

    /** Returns {@link WriteResult#endOffset}, or else -1. */
    long actualEnd() {
        return append == null
                ? -1
                : append.verdict().map(Precondition.Verdict::endOffset).orElse(-1L);
    }

    /** See {@link WriteResult#storedDigest}. */
    int storedDigest() {
        return storedCommand().map(Precondition.StoredCommand::digest).orElse(-1);
    }

    /** See {@link WriteResult#originalTimestampMs}. */
    OptionalLong originalTimestampMs() {
        Optional<Precondition.StoredCommand> stored = storedCommand();
        return stored.isPresent() && error() == Errors.NONE
                ? OptionalLong.of(stored.get().timestampMs())
                : OptionalLong.empty();
    }

    private Optional<Precondition.StoredCommand> storedCommand() {
        return append == null ? Optional.empty() : append.verdict().map(Precondition.Verdict::command);
    }

    /** Returns the key's version after a conditional append or its conflict. */
    Optional<KeyVersion> version() {
        return append == null || expectedVersion.isEmpty() || streamStatus() != null
                ? Optional.empty()
                : append.conditions().keys().get(0).versionAfter(append);
    }

    /** See {@link WriteResult#unmet}. */
    Map<Integer, KeyVersion> unmet() {
        if (append == null || required.isEmpty() || append.error() != KeyCondition.CONFLICT) {
            return Map.of();
        }
        Map<Integer, KeyVersion> unmet = new TreeMap<>();
        for (int i = 0; i < required.size(); i++) {
            int index = i;
            append.conditions().keys().get(i).conflict().ifPresent(current -> unmet.put(index, current));
        }
        return unmet;
    }

    WriteResult result(ClusterImage image) {
        boolean succeeded = error() == Errors.NONE;
        return new WriteResult(
                error(),
                message(),
                badRecords.isEmpty() ? -1 : badRecords.get(0).index(),
                succeeded ? append.baseOffset() : -1,
                succeeded ? append.logAppendTimeMs() : -1,
                logStartOffset(),
                reportedEpoch(image),
                actualEnd() < 0 ? OptionalLong.empty() : OptionalLong.of(actualEnd()),
                version(),
                Optional.ofNullable(streamStatus()),
                unmet(),
                originalTimestampMs(),
                storedDigest());
    }

    private void checkVersion(TopicImage topic, KeyVersion expected) {
        if (expected.topicId().equals(topicId()) && expected.fingerprint() > placement) {
            reject(KeyCondition.UNDECIDED, "the version " + expected + " is newer than this broker's metadata; retry");
        } else if (!settings.keyIndex()) {
            reject(
                    Errors.INVALID_REQUEST,
                    "a conditional append by key needs key.index=true on the topic " + topic.name());
        } else if (!topic.keyPlacement().hasHomes()) {
            reject(Errors.INVALID_REQUEST, topic.keyPlacement().noHomesMessage(topic.name()));
        } else if (!expected.topicId().equals(topicId()) || expected.fingerprint() != placement) {
            reject(
                    KeyCondition.CONFLICT,
                    "the version " + expected + " belongs to another topic, partition count or " + KeyPartitioner.CONFIG
                            + " than " + topic.name() + " has; read the key again");
        }
    }

    /** Returns whether another broker leads the partition and is copying it to this one. */
    boolean isArriving(ClusterImage image, int brokerId) {
        return image.topic(topicId())
                .filter(topic -> image.shardOf(topic, partition()).leader() != brokerId)
                .map(topic -> topic.relocations().get(partition()))
                .filter(moving -> moving.move().isPresent())
                .flatMap(Relocation::incoming)
                .flatMap(copy -> image.shard(copy.shardId()))
                .filter(target -> target.leader() == brokerId)
                .isPresent();
    }

    /** Returns the result of {@link #isArriving} when the partition was routed. */
    boolean arriving() {
        return arriving;
    }

    /** Marks a partition with a move in progress, which its batch then follows unless it has a sequence number. */
    void onMoving(ClusterImage image, int brokerId) {
        arriving = isArriving(image, brokerId);
        followsMove = sizeBytes >= DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                && BatchHeader.producerId(records, records.position()) < 0;
    }

    boolean followsMove() {
        return followsMove;
    }

    /** Returns whether a move's switch rejected the batch unwritten, although this broker still leads the partition. */
    boolean missedSwitch(ClusterImage image, int brokerId) {
        return followsMove
                && append != null
                && append.error() == Errors.NOT_LEADER_OR_FOLLOWER
                && append.row() < 0
                && image.topic(topicId())
                        .filter(topic -> image.shardOf(topic, partition()).leader() == brokerId)
                        .filter(topic -> topic.keyPlacement().fingerprint() == placement)
                        .isPresent();
    }

    /** Replaces the append of a batch that {@link #missedSwitch} with one for the partition's current shard. */
    void reroute(ClusterImage image) {
        resolve(image.topic(topicId()).orElseThrow(), topicId());
        createAppend(append.durability());
    }

    /** Returns true once for each append. */
    boolean takeForSubmission() {
        boolean take = append != null && !submitted;
        submitted = true;
        return take;
    }

    /** Returns whether the batch was rejected by schemas that may be outdated. */
    boolean needsLatestSchemas() {
        return error != Errors.NONE && SchemaCheck.STALE.equals(checked);
    }

    /** Makes the next {@link #check} repeat the validation of a batch that {@link #needsLatestSchemas}. */
    void onCaughtUp(SchemaTable latest) {
        if (needsLatestSchemas()) {
            settings.batch().schemas().onCaughtUp(latest);
            checked = null;
            error = Errors.NONE;
        }
    }

    /** Rejects a batch that has not been submitted, even if it has passed its own validation. */
    void reject(Errors reason, String text) {
        append = null;
        error = reason;
        message = text;
    }

    /** Rejects a batch with a retriable error, unless its request is routed again. */
    void hold(String reason) {
        reject(Errors.LEADER_NOT_AVAILABLE, reason);
    }

    boolean isHeld() {
        return error == Errors.LEADER_NOT_AVAILABLE;
    }

    boolean mayBeSlow() {
        return error == Errors.NONE
                && !isVoid()
                && !stream.change().has(StreamChange.NO_MESSAGES)
                && BatchCheck.mayBeSlow(records, settings.batch());
    }

    /** Tries to do the slow work that {@link #check} needs on the event loop, and returns whether none is left. */
    boolean checkQuickly(long nowMs) {
        if (!mayBeSlow()) {
            return true;
        }
        checked = BatchCheck.checkQuickly(records, settings.batch(), nowMs).orElse(null);
        return checked != null;
    }

    /** Validates the records, which yields either an append or an error. */
    void check(AppendCall.Options options, long nowMs) {
        if (error != Errors.NONE) {
            return;
        }
        if (expectedEndOffset.orElse(0) < 0) {
            reject(
                    Errors.INVALID_REQUEST,
                    "the expected log end offset " + expectedEndOffset.getAsLong() + " is negative");
            return;
        }
        if (!options.allAcks()
                && (expectedEndOffset.isPresent()
                        || dependsOnKeys()
                        || !stream.change().isNone())) {
            reject(Errors.INVALID_REQUEST, "a conditional append needs acks=all");
            return;
        }
        if (checked == null) {
            checked = BatchCheck.check(records, settings.batch(), nowMs);
        }
        if (checked.error() != Errors.NONE) {
            reject(checked.error(), checked.message());
            badRecords = checked.badRecords();
            return;
        }
        long baseOffset = BatchHeader.baseOffset(records, records.position());
        if (baseOffset != 0 && !mayBeGatewayRetry()) {
            reject(Errors.INVALID_RECORD, "the batch has base offset " + baseOffset + "; send it with base offset 0");
            return;
        }
        if (!options.zstd() && BatchHeader.compression(records, records.position()) == CompressionType.ZSTD.id) {
            reject(Errors.UNSUPPORTED_COMPRESSION_TYPE, "zstd needs Produce requests of version 7 or newer");
            return;
        }
        if (BatchHeader.isTransactional(records, records.position())) {
            if (expectedVersion.isPresent()) {
                reject(Errors.INVALID_REQUEST, "a conditional append by key cannot be part of a transaction");
                return;
            }
            if (options.transactionalId() == null) {
                reject(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, "a transactional batch needs a transactional id");
                return;
            }
            writer = Optional.of(new TransactionalWriter(
                    options.transactionalId(),
                    BatchHeader.producerId(records, records.position()),
                    BatchHeader.producerEpoch(records, records.position()),
                    options.announced()));
        }
        Durability required = stream.change().isQuery() ? Durability.replicated(1) : settings.acksAll();
        createAppend(options.allAcks() ? required : settings.acksLeader());
    }

    private void createAppend(Durability durability) {
        submitted = false;
        append = newAppend(checked.batch(), durability, checked.logAppendTimeMs())
                .withKeys(
                        placement,
                        checked.keys() == null ? null : checked.keys().hashes());
        if (dependsOnKeys() || expectedEndOffset.isPresent() || !stream.equals(StreamCheck.PLAIN)) {
            append.onlyIf(conditions());
        }
    }

    private List<Precondition> conditions() {
        List<Precondition> conditions = new ArrayList<>(2);
        conditions.add(stream);
        expectedVersion.ifPresent(
                version -> conditions.add(keyCheck(checked.keys().onlyKey(), version, KeyCheck.Mode.ALONE)));
        KeyCheck.Mode mode = required.size() == 1 && writer.isEmpty() ? KeyCheck.Mode.ALONE : KeyCheck.Mode.EXCLUSIVE;
        for (KeyRequirement one : required) {
            conditions.add(
                    keyCheck(one.key(), expected(one), one.version().isPresent() ? mode : KeyCheck.Mode.ANY_VERSION));
        }
        expectedEndOffset.ifPresent(offset -> conditions.add(new EndCheck(offset, expectedEpoch)));
        return conditions;
    }

    private KeyCheck keyCheck(byte[] key, KeyVersion expected, KeyCheck.Mode mode) {
        int hash = KeyPartitioner.murmur2(ByteBuffer.wrap(key), 0, key.length);
        return new KeyCheck(key, hash, expected, mode, checked.keys().lastTimestampMs());
    }

    /**
     * A leader writes the base offset and its epoch into the request's own buffer. If that leader is also the gateway and loses the shard before the
     * commit, it forwards the modified batch to the new leader.
     */
    private boolean mayBeGatewayRetry() {
        return forwarded && BatchHeader.leaderEpoch(records, records.position()) >= 0;
    }

    /** Returns the writer if the batch is transactional and valid. */
    Optional<TransactionalWriter> writer() {
        return writer;
    }

    /** Returns the append, or null if the partition was rejected before it reached a shard. */
    ClientAppend append() {
        return append;
    }

    /** Returns the log start offset, or -1 if the partition did not reach a shard. */
    long logStartOffset() {
        return append == null ? -1 : append.logStartOffset();
    }

    /** Returns the records that caused the rejection, if it is due to individual records. */
    List<CheckedBatch.BadRecord> badRecords() {
        return badRecords;
    }

    /** Rejects a valid batch if it has a {@link ReservedHeader} of another listener. Follows {@link #check}. */
    void checkReserved(Caller caller, ClusterImage image, String topic) {
        if (append != null && checked.hasReserved()) {
            settings.batch()
                    .reserved()
                    .problem(caller, image, topic)
                    .ifPresent(why -> reject(Errors.INVALID_RECORD, why));
        }
    }

    /** Returns whether the batch was rejected because it has a key of another partition. */
    boolean isMisplaced() {
        return checked != null && checked.keys() != null && checked.keys().isMisplaced();
    }

    /** Returns the estimated heap usage of {@link #badRecords} in the response. */
    long badRecordBytes() {
        long bytes = 0;
        for (int i = 0; i < badRecords.size(); i++) {
            String text = badRecords.get(i).message();
            bytes += BAD_RECORD_BYTES + (text == null ? 0 : Math.max(0, text.length() - SHORT_MESSAGE_CHARS));
        }
        return bytes;
    }

    /** Reduces {@link #badRecordBytes} to {@link #BAD_RECORD_BYTES}. */
    void keepFirstBadRecord() {
        CheckedBatch.BadRecord first = badRecords.get(0);
        if (message.length() > SHORT_MESSAGE_CHARS) {
            message = message.substring(0, SHORT_MESSAGE_CHARS);
            first = new CheckedBatch.BadRecord(first.index(), message);
        }
        badRecords = List.of(first);
        checked = null;
    }

    Errors error() {
        return append == null ? error : append.error();
    }

    String message() {
        return append == null ? message : append.message();
    }
}
