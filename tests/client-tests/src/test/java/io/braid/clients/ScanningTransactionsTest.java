package io.braid.clients;

import io.braid.client.consumer.ConsumerBuilder;

/** The contract of transactions holds when the consumer scans every topic. */
class ScanningTransactionsTest extends TransactionsOnBraidTest {
    @Override
    ConsumerBuilder<String, String> builder() {
        return super.builder().scanThreshold(1);
    }
}
