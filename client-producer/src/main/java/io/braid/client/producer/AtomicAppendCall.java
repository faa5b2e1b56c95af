package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.BrokerLink;
import io.braid.protocol.keys.AppendKeysRequest;
import io.braid.protocol.keys.AppendKeysResponse;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyCondition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;

/** One AppendKeys request, which its id makes safe to repeat on any broker. Immutable. */
record AtomicAppendCall(AppendKeysRequest request, long sizeBytes) {
    /** @param intercepted the records of each change after the interceptors */
    static <K, V> AtomicAppendCall of(
            String id,
            List<KeyChange<K, V>> changes,
            List<List<ProducerRecord<K, V>>> intercepted,
            RecordEncoder<K, V> encoder) {
        List<AppendKeysRequest.Change> encoded = new ArrayList<>();
        long sizeBytes = 0;
        for (KeyChange<K, V> change : changes) {
            List<ProducerRecord<K, V>> records = intercepted.get(encoded.size());
            ProducerRecord<K, V> first =
                    records.isEmpty() ? new ProducerRecord<>(change.topic, change.key, null) : records.get(0);
            byte[] key = encoder.key(first);
            List<AppendKeysRequest.Entry> entries = new ArrayList<>();
            for (ProducerRecord<K, V> record : records) {
                if (key == null
                        || record.partition().isPresent()
                        || !record.topic().equals(first.topic())
                        || !Arrays.equals(key, encoder.key(record))) {
                    throw new IllegalArgumentException("the records of change " + encoded.size()
                            + " must have the same topic and key, and no partition");
                }
                byte[] value = encoder.value(record);
                sizeBytes += encoder.sizeOf(record, key, value);
                entries.add(entry(record, value));
            }
            sizeBytes += records.isEmpty() ? key.length : 0;
            encoded.add(new AppendKeysRequest.Change(first.topic(), key, change.ifVersion, change.ifExists, entries));
        }
        encoder.checkSize(sizeBytes);
        return new AtomicAppendCall(new AppendKeysRequest(id, encoded), sizeBytes);
    }

    private static AppendKeysRequest.Entry entry(ProducerRecord<?, ?> record, byte[] value) {
        return new AppendKeysRequest.Entry(
                Optional.ofNullable(value),
                record.headers().stream()
                        .map(header -> new AppendKeysRequest.Header(header.key(), Optional.ofNullable(header.value())))
                        .toList(),
                record.timestampMs().orElse(-1));
    }

    /** Retries for {@code requestTimeout}. */
    CompletableFuture<AtomicAppendResult> send(ClusterClient cluster) {
        return cluster.ask("the result of the atomic append with id " + request.id(), this::send)
                .thenApply(this::result);
    }

    private CompletableFuture<AppendKeysResponse> send(BrokerLink link) {
        if (!link.versions().speaks(KeyApis.APPEND_KEYS)) {
            throw new UnsupportedVersionException("the broker at " + link.node().host() + ":"
                    + link.node().port() + " does not support atomic appends, which need Braid 0.6.0 or later");
        }
        return link.request(KeyApis.VERSION, request, AppendKeysResponse.class).thenApply(response -> {
            if (response.error().exception() instanceof RetriableException retriable
                    && response.error() != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                throw retriable;
            }
            return response;
        });
    }

    private AtomicAppendResult result(AppendKeysResponse response) {
        if (response.error() == KeyCondition.CONFLICT) {
            throw new KeyConflictException(
                    response.message(),
                    response.outcomes().stream().findFirst().flatMap(AppendKeysResponse.Outcome::version));
        }
        if (response.error() != Errors.NONE) {
            throw response.error().exception(response.message());
        }
        List<AtomicAppendResult.Key> keys = new ArrayList<>();
        for (AppendKeysResponse.Outcome outcome : response.outcomes()) {
            String topic = request.changes().get(outcome.index()).topic();
            List<RecordMetadata> records = new ArrayList<>();
            for (long timestampMs : outcome.timestampsMs()) {
                records.add(new RecordMetadata(
                        topic, outcome.partition(), outcome.baseOffset() + records.size(), timestampMs));
            }
            keys.add(new AtomicAppendResult.Key(outcome.version(), records));
        }
        return new AtomicAppendResult(response.repeated(), keys);
    }
}
