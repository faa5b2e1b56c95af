package io.braid.broker.shard.erasure;

import io.braid.broker.config.WillKeys;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.image.ClusterImage;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.Erasures;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.image.placement.Relocations;
import io.braid.log.erase.BatchEraser;
import io.braid.log.erase.ErasedRecords;
import io.braid.log.read.OrderedBatch;
import io.braid.log.read.ReadableRecords;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTable;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/**
 * Matches records against the active erasures of the newest metadata. The cost for a record does not grow with the number
 * of erased keys or topics. New erasures are added in place, and the tables are rebuilt only when erasures end. Thread-safe.
 */
public final class ErasureIndex {
    /** Requests cannot erase longer keys. */
    private static final int MAX_KEY_BYTES = 1 << 20;

    /** Longer names and values of headers cannot identify a dead letter's source. */
    private static final int MAX_HEADER_BYTES = 1024;

    /** The partition of a copy that the metadata has forgotten. All its batches are dead, so no end offset applies. */
    private static final int FORGOTTEN = -1;

    private static final List<String> SOURCE_HEADERS =
            List.of(Erasure.LETTER_HEADERS + "topic", Erasure.LETTER_HEADERS + "origin");

    private volatile Supplier<ClusterImage> images = () -> ClusterImage.EMPTY;
    private volatile Tables tables = new Tables();

    private static final class Tables {
        final Set<Uuid> salts = ConcurrentHashMap.newKeySet();
        final Map<Uuid, List<Erasure>> byHash = new ConcurrentHashMap<>();
        /** The erasures of entire topics, whose dead letters remain to be erased. */
        final Map<TopicScope, List<Erasure>> byScope = new ConcurrentHashMap<>();

        final Set<Integer> prefixLengths = ConcurrentHashMap.newKeySet();
        final Map<Uuid, Target> byTopic = new ConcurrentHashMap<>();
        volatile Erasures source = Erasures.NONE;
    }

    /** The erasures that concern one topic. */
    private static final class Target {
        final NavigableSet<Long> versions = new ConcurrentSkipListSet<>();
        final Map<Integer, Long> endOffsets = new ConcurrentHashMap<>();

        volatile boolean hasLetters;
        volatile boolean hasWills;

        /** Returns the key whose erasure covers a record. */
        byte[] subject(byte[] key) {
            return hasWills ? WillKeys.nameOf(key) : key;
        }
    }

    /** Sets the source of the metadata. Call this before the shards serve reads. */
    public void follow(Supplier<ClusterImage> newest) {
        images = newest;
    }

    /** Indexes new erasures now, so that no reader has to. */
    public void refresh() {
        var unused = tables();
    }

    private Tables tables() {
        Tables current = tables;
        return current.source == images.get().erasures() ? current : update();
    }

    private synchronized Tables update() {
        Erasures newest = images.get().erasures();
        if (tables.source != newest) {
            List<Erasure> started = new ArrayList<>();
            List<Erasure> ended = new ArrayList<>();
            newest.forEachActivation(tables.source, started::add, ended::add);
            Tables next = ended.isEmpty() ? tables : new Tables();
            (ended.isEmpty() ? started : newest.active()).forEach(erasure -> add(next, erasure));
            next.source = newest;
            tables = next;
        }
        return tables;
    }

    private static void add(Tables to, Erasure erasure) {
        List<Erasure> alone = List.of(erasure);
        BinaryOperator<List<Erasure>> replace = (earlier, added) -> Stream.concat(
                        earlier.stream().filter(other -> other.id() != erasure.id()), added.stream())
                .toList();
        for (Uuid hash : erasure.keys().hashes()) {
            to.salts.add(erasure.keys().salt());
            to.byHash.merge(hash, alone, replace);
        }
        if (erasure.erasesTopics()) {
            to.byScope.merge(erasure.scope(), alone, replace);
            if (erasure.scope().prefixed()) {
                to.prefixLengths.add(erasure.scope().name().length());
            }
        }
        for (ErasureTarget topic : erasure.targets()) {
            Target target = to.byTopic.computeIfAbsent(topic.topicId(), id -> new Target());
            target.versions.add(erasure.version());
            topic.ends().forEach(end -> target.endOffsets.merge(end.partition(), end.offset(), Math::max));
            if (topic.kind() == ErasureTarget.Kind.DEAD_LETTERS) {
                target.hasLetters = true;
            }
            target.hasWills = MqttTopicNames.sourceOfRetained(topic.name()).isPresent();
        }
    }

    /** Returns the topics from which the active erasures remove individual records. */
    public Set<Uuid> topicIds() {
        return Collections.unmodifiableSet(tables().byTopic.keySet());
    }

    /** Returns the offset below which all of a key's records in a client's partition are erased, or 0. */
    public long erasedBelow(Uuid topicId, int partition, byte[] key) {
        Tables current = tables();
        Target topic = current.byTopic.get(topicId);
        return topic == null
                ? 0
                : candidates(current, topic.subject(key), Map.of()).stream()
                        .flatMap(erasure -> erasure.target(topicId).stream())
                        .filter(target -> target.kind() == ErasureTarget.Kind.KEYS)
                        .mapToLong(target -> target.endOffset(partition))
                        .max()
                        .orElse(0);
    }

    /** Returns the offset from which no active erasure affects a row's partition. */
    long endOffset(PartitionTable table, int row) {
        return tables().byTopic.isEmpty()
                ? 0
                : records(0, Long.MAX_VALUE)
                        .endOffset(new Uuid(table.topicIdMsb(row), table.topicIdLsb(row)), table.partition(row));
    }

    /** Returns whether a topic may hold erased dead letters, which only the {@link #eraser} recognizes. */
    public boolean erasesLettersOf(Uuid topicId) {
        Target target = tables().byTopic.get(topicId);
        return target != null && target.hasLetters;
    }

    /** Returns whether a record is a dead letter of an erased record, even if no erasure has its topic's end offsets yet. */
    public boolean erasesLetter(byte[] key, long timestampMs, Map<String, String> headers) {
        return candidates(tables(), key, headers).stream()
                .anyMatch(erasure -> erasure.erasesLetter(timestampMs, headers::get));
    }

    /** Returns the erasures of a key, which may be null, and of the topics that a dead letter's headers name. */
    private static List<Erasure> candidates(Tables tables, byte[] key, Map<String, String> headers) {
        List<Erasure> found = new ArrayList<>();
        for (Uuid salt : key == null ? Set.<Uuid>of() : tables.salts) {
            found.addAll(tables.byHash.getOrDefault(ErasedKeys.hash(salt, ByteBuffer.wrap(key)), List.of()));
        }
        for (String header : SOURCE_HEADERS) {
            String topic = headers.get(header);
            if (topic != null) {
                found.addAll(tables.byScope.getOrDefault(TopicScope.topic(topic), List.of()));
                for (int length : tables.prefixLengths) {
                    String prefix = topic.substring(0, Math.min(length, topic.length()));
                    found.addAll(tables.byScope.getOrDefault(TopicScope.prefix(prefix), List.of()));
                }
            }
        }
        return found;
    }

    /** Returns whether an active erasure removes individual records from a topic. */
    public boolean affects(Uuid topicId) {
        return tables().byTopic.containsKey(topicId);
    }

    /** Returns a partition's records without the erased ones. */
    public ReadableRecords hideIn(ReadableRecords stored, Uuid topicId, int storedAs) {
        return records(0, Long.MAX_VALUE)
                .in(topicId, storedAs)
                .filter(erased -> erased.endOffset() > stored.logStartOffset())
                .<ReadableRecords>map(erased -> new UnerasedRecords(stored, erased))
                .orElse(stored);
    }

    /** Returns whether {@link #hideIn(OrderedBatch)} has to read a batch's records, which is too slow for an event loop. */
    public boolean mayHideIn(OrderedBatch batch) {
        return !tables().byTopic.isEmpty()
                && BatchHeader.baseOffset(batch.bytes(), batch.at())
                        < records(0, Long.MAX_VALUE).endOffset(topicOf(batch), batch.partition());
    }

    /** Returns a batch without its erased records. A copy may be empty, or a stream's marker. May block. */
    public OrderedBatch hideIn(OrderedBatch batch) throws IOException {
        ByteBuffer left = mayHideIn(batch)
                ? eraser().erase(topicOf(batch), batch.partition(), batch.records())
                        .orElse(null)
                : null;
        if (left == null) {
            return batch;
        }
        OrderedBatch copy = new OrderedBatch();
        ByteBuffer onHeap = ByteBuffer.wrap(Utils.toArray(left));
        copy.set(batch.offset(), batch.topicIdMsb(), batch.topicIdLsb(), batch.partition(), onHeap, 0, onHeap.limit());
        return copy;
    }

    private static Uuid topicOf(OrderedBatch batch) {
        return new Uuid(batch.topicIdMsb(), batch.topicIdLsb());
    }

    /** Returns an eraser for all active erasures. */
    public BatchEraser eraser() {
        return new BatchEraser(records(0, Long.MAX_VALUE));
    }

    /** Returns the records that the erasures with versions in {@code (afterVersion, throughVersion]} remove. */
    public ErasedRecords records(long afterVersion, long throughVersion) {
        return (topicId, storedAs) -> {
            Tables current = tables();

            Target target = current.byTopic.get(topicId);
            if (target == null
                    || target.versions
                            .subSet(afterVersion, false, throughVersion, true)
                            .isEmpty()) {
                return Optional.empty();
            }
            return partitionOf(topicId, storedAs)
                    .map(partition -> new ErasedRecords.InPartition(
                            partition == FORGOTTEN ? Long.MAX_VALUE : target.endOffsets.getOrDefault(partition, 0L),
                            record -> {
                                byte[] key = target.subject(field(record, MAX_KEY_BYTES));
                                Map<String, String> headers = target.hasLetters ? letterHeaders(record) : Map.of();
                                List<Erasure> candidates = candidates(current, key, headers);
                                candidates.removeIf(
                                        one -> one.version() <= afterVersion || one.version() > throughVersion);
                                return anyErases(candidates, topicId, partition, record, headers);
                            }));
        };
    }

    /** Returns empty for a copy that is newer than the metadata. Its move has omitted the erased records. */
    private Optional<Integer> partitionOf(Uuid topicId, int storedAs) {
        Relocations moved = storedAs < PartitionKey.FIRST_MOVED
                ? Relocations.NONE
                : images.get().topic(topicId).map(TopicImage::relocations).orElse(null);
        if (moved == null) {
            return Optional.of(FORGOTTEN);
        }
        return storedAs < moved.nextStoredAs() ? Optional.of(moved.partitionOf(storedAs)) : Optional.empty();
    }

    private static boolean anyErases(
            List<Erasure> candidates, Uuid topicId, int partition, RecordInput record, Map<String, String> headers) {
        for (Erasure erasure : candidates) {
            for (ErasureTarget target : erasure.targets()) {
                if (!target.topicId().equals(topicId)
                        || (partition != FORGOTTEN && record.offset() >= target.endOffset(partition))) {
                    continue;
                }
                if (target.kind() == ErasureTarget.Kind.KEYS
                        || erasure.erasesLetter(record.timestamp(), headers::get)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** @param record positioned at its value */
    private static Map<String, String> letterHeaders(RecordInput record) throws IOException {
        Map<String, String> headers = new HashMap<>();
        record.skipField();
        for (int left = record.readVarint(); left > 0; left--) {
            String name = string(field(record, MAX_HEADER_BYTES));
            String value = string(field(record, MAX_HEADER_BYTES));
            if (name != null && name.startsWith(Erasure.LETTER_HEADERS)) {
                headers.put(name, value);
            }
        }
        return headers;
    }

    private static String string(byte[] bytes) {
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }

    /** Reads a key or a value. Returns null if it is null or too long. */
    private static byte[] field(RecordInput record, int maxBytes) throws IOException {
        int bytes = record.readVarint();
        if (bytes >= 0 && bytes <= maxBytes) {
            return record.readBytes(bytes);
        }
        record.skip(Math.max(0, bytes));
        return null;
    }
}
