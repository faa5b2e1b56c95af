package io.braid.perf.measure.load;

import io.braid.client.producer.CompressionCodec;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerBuilder;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import java.time.Duration;
import java.util.Locale;

/** Adapts and owns a Braid producer. */
public record BraidLoadProducer(Producer<byte[], byte[]> producer) implements LoadProducer {
    private static final int DEFAULT_MAX_REQUEST_BYTES = 1 << 20;

    /** Creates a producer; throws IllegalArgumentException for invalid settings. */
    static BraidLoadProducer of(ProducerSettings settings) {
        int batchBytes = (int) settings.number("batch.size");
        String codec = settings.values().get("compression.type");
        String clientId = settings.values().get("client.id");
        ProducerBuilder<byte[], byte[]> builder = Producer.builder(
                        settings.brokers().bootstrap(), Serializer.bytes(), Serializer.bytes())
                .client(client -> settings.brokers().applyTo(client.clientId(clientId)))
                .batchBytes(batchBytes)
                .maxRequestBytes(Math.max(DEFAULT_MAX_REQUEST_BYTES, batchBytes))
                .bufferBytes(settings.number("buffer.memory"))
                .compression(CompressionCodec.valueOf(codec.toUpperCase(Locale.ROOT)))
                .deliveryTimeout(Duration.ofMillis(settings.number("delivery.timeout.ms")))
                .maxBlock(Duration.ofMillis(settings.number("max.block.ms")));
        Duration linger = Duration.ofMillis(settings.number("linger.ms"));
        return new BraidLoadProducer(
                (linger.isZero() ? builder.linger(linger) : builder.adaptiveLinger(linger)).build());
    }

    @Override
    public void send(String topic, int partition, byte[] value, Completion completion) {
        ProducerRecord<byte[], byte[]> record = partition == ANY_PARTITION
                ? new ProducerRecord<>(topic, null, value)
                : new ProducerRecord<>(topic, partition, null, value);
        producer.send(record, completion);
    }

    @Override
    public void flush() {
        producer.flush();
    }

    @Override
    public int partitionCount(String topic) {
        return producer.partitionCount(topic);
    }

    @Override
    public long bufferedBytes() {
        return producer.bufferedBytes();
    }

    @Override
    public void close(Duration limit) {
        producer.close(limit);
    }
}
