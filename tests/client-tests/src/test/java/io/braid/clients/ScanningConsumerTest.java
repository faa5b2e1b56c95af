package io.braid.clients;

import io.braid.client.consumer.ConsumerBuilder;

/** The consumer's contract holds when it scans every topic. */
class ScanningConsumerTest extends ConsumerOnBraidTest {
    @Override
    ConsumerBuilder<String, String> builder() {
        return super.builder().scanThreshold(1);
    }
}
