package io.braid.client.consumer;

import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The loop of a share consumer's handler threads. Thread-safe. */
record ShareWorker<K, V>(ShareContext context, Deserializer<K> keys, Deserializer<V> values, ShareHandler<K, V> handler)
        implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(ShareWorker.class);

    @Override
    public void run() {
        while (true) {
            try {
                RecordLock lock = context.locks().take();
                if (lock == null) {
                    return;
                }
                context.locks().finish(lock, process(lock));
                context.wake().run();
                boolean unused = Thread.interrupted(); // one handler's interrupt must not fail the next
            } catch (InterruptedException e) {
                log.debug("idle handler thread interrupted group={}", context.group());
            }
        }
    }

    private ShareOutcome process(RecordLock lock) {
        try {
            return lock.records
                    .take(lock.id.offset())
                    .map(raw -> handle(new Delivery<>(deserialize(raw), lock)))
                    .orElse(ShareOutcome.SKIP);
        } catch (RuntimeException e) {
            context.errors().report(e);
        } catch (Error e) {
            context.errors().fail(new KafkaException("a handler thread failed: " + e, e));
        }
        return ShareOutcome.RELEASE;
    }

    private ShareOutcome handle(Delivery<K, V> delivery) {
        try {
            handler.handle(delivery);
            return delivery.end(ShareOutcome.ACCEPT);
        } catch (Exception e) {
            log.warn(
                    "handler failed partition={} offset={} delivery={}",
                    delivery.record().topicPartition(),
                    delivery.record().offset(),
                    delivery.deliveryCount(),
                    e);
            return delivery.end(ShareOutcome.RELEASE);
        }
    }

    private ConsumerRecord<K, V> deserialize(ConsumerRecord<byte[], byte[]> raw) {
        try {
            K key = raw.key() == null ? null : keys.deserialize(raw.topic(), ByteBuffer.wrap(raw.key()));
            V value = raw.value() == null ? null : values.deserialize(raw.topic(), ByteBuffer.wrap(raw.value()));
            return new ConsumerRecord<>(
                    raw.topicPartition(),
                    raw.offset(),
                    raw.leaderEpoch(),
                    raw.timestampMs(),
                    raw.timestampType(),
                    key,
                    value,
                    raw.headers());
        } catch (RuntimeException e) {
            throw new UnreadableRecordException(
                    raw.topicPartition(), raw.offset(), raw.offset() + 1, "cannot deserialize a record", e);
        }
    }
}
