package io.braid.broker.writer;

import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyVersion;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * One key of an atomic append. At most one condition is present, and only a key with a {@linkplain #hasVersions version} has one.
 *
 * @param indexed whether the topic has {@code key.index}
 * @param partition the partition that the client has named
 * @param records empty if the key is only read
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record KeyWrite(
        TopicImage topic,
        boolean indexed,
        byte[] key,
        OptionalInt partition,
        Optional<KeyVersion> ifVersion,
        Optional<Boolean> ifExists,
        List<SimpleRecord> records) {
    public boolean hasVersions() {
        return indexed && topic.keyPlacement().hasHomes();
    }

    /** Returns the error for a condition on a key of a topic whose keys have no version. */
    public static String whyNoVersions(TopicImage topic, boolean indexed) {
        return indexed
                ? "topic " + topic.name() + " has " + topic.partitionCount() + " partitions and no "
                        + KeyPartitioner.CONFIG + ", so its keys have no version; set " + KeyPartitioner.CONFIG
                        + " to the partitioner of your producers, such as murmur2"
                : "topic " + topic.name() + " has key.index=false, but a precondition on a key needs the index;"
                        + " set key.index=true";
    }

    /** Returns the version that a key without records has if its condition holds. */
    public Optional<KeyVersion> checkedVersion() {
        return ifVersion.or(this::inHome).filter(version -> !version.isAnyRecord());
    }

    public boolean isConditional() {
        return ifVersion.isPresent() || ifExists.isPresent();
    }

    /** Returns the version that the key must have in its home. It is empty if the key only has to exist elsewhere. */
    public Optional<KeyVersion> inHome() {
        KeyVersion absent = KeyVersion.absent(topic.id(), topic.keyPlacement().fingerprint());
        if (ifExists.isEmpty()) {
            return ifVersion.map(KeyVersion::inHome);
        }
        return ifExists.get()
                ? Optional.of(absent.withAnyRecord()).filter(any -> isDecidedInHome())
                : Optional.of(absent);
    }

    /** Returns false if the condition also depends on the partitions that had the key before its home did. */
    boolean isDecidedInHome() {
        return ifExists.isPresent()
                ? topic.keyPlacement().isHomeComplete()
                : ifVersion.filter(KeyVersion::isOnlyOutsideHome).isEmpty();
    }

    int partitionIn(KeyPlacement placement) {
        return partition.orElseGet(() -> placement.partitionOf(key));
    }
}
