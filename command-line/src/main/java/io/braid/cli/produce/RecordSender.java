package io.braid.cli.produce;

import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.SendCallback;

/** Takes records for a cluster. Used by one thread. */
@FunctionalInterface
interface RecordSender {
    /**
     * Begins to send.
     *
     * @param callback hears of the outcome on a thread of the client's, or on this one when the record was not even begun
     */
    void send(ProducerRecord<byte[], byte[]> record, SendCallback callback);
}
