package io.braid.cli.produce;

import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.SendCallback;

/** Sends records to a cluster. Confined to one thread. */
@FunctionalInterface
interface RecordSender {
    /**
     * Sends a record asynchronously.
     *
     * @param callback invoked on a client thread, or on the calling thread if the send fails immediately
     */
    void send(ProducerRecord<byte[], byte[]> record, SendCallback callback);
}
