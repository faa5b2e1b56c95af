package io.braid.broker.config;

import io.braid.broker.config.key.RecordPart;
import io.braid.broker.config.value.SchemaValidation;
import io.braid.broker.config.value.SubjectStrategy;
import io.braid.log.compact.TopicCompaction;
import io.braid.log.config.Durability;
import java.util.Optional;
import java.util.Set;

/**
 * The effective settings of one topic that the data path uses. Immutable.
 *
 * @param compact whether cleanup.policy contains compact
 * @param delete whether cleanup.policy contains delete; if not, neither retention limit applies
 * @param retentionMs the time limit, or -1 for none
 * @param retentionChosen whether a topic, rule or broker sets the time limit
 * @param retentionBytes the size limit per partition, or -1 for none
 * @param acksAll the conditions for a write with acks=all
 * @param acksLeader the conditions for a write with acks=0 or acks=1
 * @param logAppendTime whether the broker sets the timestamps
 * @param timestampBeforeMaxMs how far a timestamp may be in the past
 * @param timestampAfterMaxMs how far a timestamp may be in the future
 * @param segmentMs the time span of the expired records that retention keeps before the first retained one
 * @param segmentBytes the size of the expired records that retention keeps before the first retained one
 * @param compressionType the name of a codec, or "producer" to keep the producer's codec
 * @param compaction the compaction settings, which apply if {@code compact} is true
 * @param tiered whether remote.storage.enable is true
 * @param localRetentionMs the time limit for the local copy of archived records, or -1 for none or if not tiered
 * @param localRetentionBytes the size limit per partition for that copy, or -1 for none or if not tiered
 * @param keyIndex whether the topic has a key index, which is false for a view even if a rule sets key.index
 * @param indexedHeaders the headers in that index, if there is one
 */
public record TopicSettings(
        boolean compact,
        boolean delete,
        long retentionMs,
        boolean retentionChosen,
        long retentionBytes,
        int maxMessageBytes,
        int maxDecompressedMessageBytes,
        Durability acksAll,
        Durability acksLeader,
        boolean logAppendTime,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        long segmentMs,
        int segmentBytes,
        String compressionType,
        TopicCompaction compaction,
        boolean tiered,
        long localRetentionMs,
        long localRetentionBytes,
        boolean keyIndex,
        Set<String> indexedHeaders,
        Schema keySchema,
        Schema valueSchema) {

    /** Returns why the topic cannot keep a record for a lifetime, if it cannot. */
    public Optional<String> expiresBefore(long lifetimeMs) {
        return delete && retentionMs >= 0 && retentionMs < lifetimeMs
                ? Optional.of("exceeds retention.ms=" + retentionMs + ", which would delete the data earlier;"
                        + " shorten it, or raise retention.ms")
                : Optional.empty();
    }

    /** The schema settings for keys or for values. An empty subject selects the topic's default subject. */
    public record Schema(
            RecordPart part, Optional<String> subject, SchemaValidation validation, SubjectStrategy strategy) {}
}
