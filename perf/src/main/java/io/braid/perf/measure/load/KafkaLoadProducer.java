package io.braid.perf.measure.load;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Adapts and owns a kafka-clients producer. */
public record KafkaLoadProducer(KafkaProducer<byte[], byte[]> producer) implements LoadProducer {

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The callback receives the result.
    public void send(String topic, int partition, byte[] value, Completion completion) {
        Integer named = partition == ANY_PARTITION ? null : (Integer) partition;
        producer.send(new ProducerRecord<>(topic, named, null, value), completion);
    }

    @Override
    public void flush() {
        producer.flush();
    }

    @Override
    public int partitionCount(String topic) {
        return producer.partitionsFor(topic).size();
    }

    @Override
    public long bufferedBytes() {
        return (long) (metric("buffer-total-bytes") - metric("buffer-available-bytes"));
    }

    @Override
    public Map<String, Double> figures() {
        return Map.of("batchBytesMean", metric("batch-size-avg"));
    }

    private double metric(String name) {
        return ClientMetrics.value(producer.metrics(), name);
    }

    @Override
    public void close(Duration limit) {
        producer.close(limit);
    }
}
