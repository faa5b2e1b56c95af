package io.braid.broker.http.record;

import io.braid.image.ClusterImage;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.TopicImage;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;

/** Recognizes the erased records that a fetch returns until their segment is rewritten. Thread-safe. */
record HiddenRecords(Supplier<ClusterImage> images, TopicImage topic) {
    /** Requires a record with a key. */
    boolean contains(int partition, Record record) {
        ClusterImage image = images.get();
        if (image.erasures().active().isEmpty()) {
            return false;
        }
        if (!topic.isView()) {
            return isErased(image, topic.id(), partition, record.offset(), record);
        }
        try {
            int sourcePartition = Integer.parseInt(header(record, "braid.partition"));
            long offset = Long.parseLong(header(record, "braid.offset"));
            return Optional.ofNullable(header(record, "braid.topic"))
                    .flatMap(name -> image.topic(name))
                    .filter(source -> isErased(image, source.id(), sourcePartition, offset, record))
                    .isPresent();
        } catch (NumberFormatException e) {
            return false; // The view adds no source headers.
        }
    }

    private static boolean isErased(ClusterImage image, Uuid topicId, int partition, long offset, Record record) {
        Map<Uuid, Uuid> hashes = new HashMap<>();
        for (Erasure erasure : image.erasures().active()) {
            for (ErasureTarget target : erasure.targets()) {
                if (target.topicId().equals(topicId)
                        && offset < target.endOffset(partition)
                        && (erasure.erasesTopics()
                                || erasure.keys()
                                        .contains(hashes.computeIfAbsent(
                                                erasure.keys().salt(), salt -> ErasedKeys.hash(salt, record.key()))))
                        && (target.kind() == ErasureTarget.Kind.KEYS
                                || erasure.erasesLetter(record.timestamp(), name -> header(record, name)))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static String header(Record record, String name) {
        byte[] value = RecordDecoder.lastHeader(record, name);
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }
}
