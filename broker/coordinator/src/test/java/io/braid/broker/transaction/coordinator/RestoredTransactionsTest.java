package io.braid.broker.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.state.RestoredMetadata;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** A coordinator that loads the state of a restore point. */
class RestoredTransactionsTest {
    private final TransactionDriver driver = new TransactionDriver();
    private final ProducerIdentity old = driver.init("t").response;

    private void restore() {
        driver.image = RestoredMetadata.of(driver.image, "new", new TreeMap<>(Map.of(1, "")))
                .image();
        driver.producerIds = driver.image.nextProducerId();
        driver.restart();
    }

    @Test
    void openTransactionIsAbortedEvenIfItsProducerCommits() {
        driver.add("t", old, 0);
        restore();
        assertThat(driver.end("t", old, true, false).error).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
        driver.advance(1);
        assertThat(driver.markerRequests.remove().end().commit()).isFalse();
    }

    @Test
    void decidedTransactionIsCompleted() {
        driver.add("t", old, 0);
        driver.end("t", old, true, false);
        restore();
        driver.advance(100);
        assertThat(driver.markerRequests.remove().end().commit()).isTrue();
    }

    @Test
    void transactionThatStartedAfterThePointCannotContinue() {
        restore();
        driver.add("t", old, 0);
        assertThat(driver.state("t").status()).isEqualTo(TransactionStatus.EMPTY);

        ProducerIdentity next = driver.init("t").response;
        assertThat(next.id()).isEqualTo(driver.image.nextProducerId());
        driver.add("t", next, 0);
        assertThat(driver.end("t", old, true, false).error).isNotEqualTo(Errors.NONE);
        assertThat(driver.end("t", next, true, false).error).isEqualTo(Errors.NONE);
    }
}
