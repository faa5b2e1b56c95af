package io.braid.clients;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.ConsumerRecords;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.braid.client.producer.TransactionalProducer;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.TransactionAbortableException;

/** Reads orders and writes exactly one invoice for each, despite failures. */
@SuppressWarnings("FutureReturnValueIgnored") // commit reports any failed send
final class ExactlyOnceExample {
    private ExactlyOnceExample() {}

    /**
     * Runs until it is killed or fenced.
     *
     * @param args the bootstrap addresses and the number of this instance
     */
    public static void main(String[] args) {
        run(args[0], args[1]);
    }

    private static void run(String bootstrap, String instance) {
        // begin
        try (Consumer<String, String> consumer = Consumer.builder(
                                bootstrap, Deserializer.string(), Deserializer.string())
                        .group("invoicing")
                        .autoCommit(false)
                        .offsetReset(OffsetReset.earliest())
                        .isolation(IsolationLevel.READ_COMMITTED)
                        .build();
                TransactionalProducer<String, String> producer = Producer.builder(
                                bootstrap, Serializer.string(), Serializer.string())
                        .buildTransactional("invoicing-" + instance)) {
            consumer.subscribe(List.of("orders"));
            while (true) {
                ConsumerRecords<String, String> orders = consumer.poll(Duration.ofSeconds(1));
                if (orders.isEmpty()) {
                    continue;
                }
                producer.begin();
                try {
                    for (ConsumerRecord<String, String> order : orders) {
                        producer.send(new ProducerRecord<>("invoices", order.key(), "invoice of " + order.value()));
                    }
                    producer.sendOffsets(consumer.takeOffsets());
                    producer.commit();
                } catch (TransactionAbortableException e) {
                    producer.abort();
                    consumer.seekToCommitted();
                }
            }
        }
        // end
    }
}
