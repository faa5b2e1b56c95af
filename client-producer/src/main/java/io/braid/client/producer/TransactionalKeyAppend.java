package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.Futures;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.text.KeyText;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** One conditional append to a key within a transaction. Prepared on the sending thread, and completed on the event loop. */
final class TransactionalKeyAppend implements Producer.ConditionOf {
    private final ClusterClient cluster;
    private final ProducerConfig config;
    private final Optional<KeyVersion> given;
    private volatile KeyVersion expected;

    /** @param given empty if the key must be absent */
    TransactionalKeyAppend(ClusterClient cluster, ProducerConfig config, Optional<KeyVersion> given) {
        this.cluster = cluster;
        this.config = config;
        this.given = given;
    }

    /** Reads the key first if other partitions than its home can have its records. */
    @Override
    public BatchCondition of(List<SharedAccumulator.Append> records) throws InterruptedException {
        byte[] key = records.get(0).key();
        if (key == null || !records.stream().allMatch(record -> Arrays.equals(record.key(), key))) {
            throw new IllegalArgumentException(
                    "the records of a conditional append must have the same key, which must not be null");
        }
        TopicState topic = records.get(0).topic();
        KeyPlacement placement = topic.route().keyPlacement();
        KeyVersion version =
                given.orElseGet(() -> KeyVersion.absent(topic.route().id(), placement.fingerprint()));
        if (placement.hasHomes() && (given.isEmpty() ? !placement.isHomeComplete() : version.isOnlyOutsideHome())) {
            long maxWaitNs =
                    cluster.eventLoop().inEventLoop() ? 0 : config.maxBlock().toNanos();
            Futures.await(
                    new KeyDependency(topic.name, key, version).validate(cluster),
                    maxWaitNs,
                    () -> "the read of the key " + KeyText.quote(key) + " has not completed");
        }
        expected = version.inHome();
        return new BatchCondition.OnKey(new KeyRequirement(key.clone(), Optional.of(expected)));
    }

    KeyAppendResult result(List<RecordMetadata> written) {
        RecordMetadata last = written.get(written.size() - 1);
        return new KeyAppendResult(
                expected.withRecord(last.offset(), last.timestampMs()).toString(), written);
    }
}
