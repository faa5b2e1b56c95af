package io.braid.broker.http.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.http.api.FakeGateway;
import io.braid.broker.http.api.HttpError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AcknowledgerTest {
    private static final Receipt EXPIRED = receipt(0, 7);
    private static final Receipt UNREACHABLE = receipt(1, 0);

    @AutoClose
    private final FakeGateway gateway = new FakeGateway();

    private final List<Receipt> applied = new ArrayList<>();

    @Test
    void expiredLockAndClosedConnectionFailOnlyTheirReceipts() {
        List<Receipt> receipts = List.of(receipt(0, 8), EXPIRED, UNREACHABLE, receipt(0, 6), receipt(2, 0));

        Map<Receipt, HttpError> failures = Acknowledger.send(
                        gateway.client(this::respond), "workers", AcknowledgeType.ACCEPT.id, receipts)
                .join();

        assertThat(applied).containsExactlyInAnyOrder(receipt(0, 6), receipt(0, 8), receipt(2, 0));
        assertThat(failures).containsOnlyKeys(EXPIRED, UNREACHABLE);
        assertThat(failures.get(EXPIRED)).hasMessageContaining("the lock expired");
        assertThat(failures.get(UNREACHABLE).isRetriable()).isTrue();
    }

    @Test
    void truncatedReceiptAndThatOfAnotherGroupAreRejected() {
        String encoded = EXPIRED.encode("workers");

        assertThat(Receipt.decode("workers", encoded)).contains(EXPIRED);
        assertThat(Receipt.decode("others", encoded)).isEmpty();
        for (int length = 0; length < encoded.length(); length++) {
            assertThat(Receipt.decode("workers", encoded.substring(0, length))).isEmpty();
        }
    }

    private ApiMessage respond(ApiMessage request) {
        var partition = ((ShareAcknowledgeRequestData) request)
                .topics()
                .iterator()
                .next()
                .partitions()
                .iterator()
                .next();
        List<Receipt> receipts = partition.acknowledgementBatches().stream()
                .map(batch -> receipt(partition.partitionIndex(), batch.firstOffset()))
                .toList();
        if (receipts.contains(UNREACHABLE)) {
            return null;
        }
        var result = new ShareAcknowledgeResponseData.PartitionData();
        if (receipts.contains(EXPIRED)) {
            result.setErrorCode(Errors.INVALID_RECORD_STATE.code());
        } else {
            applied.addAll(receipts);
        }
        var response = new ShareAcknowledgeResponseData();
        response.responses()
                .add(new ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse().setPartitions(List.of(result)));
        return response;
    }

    private static Receipt receipt(int partition, long offset) {
        return new Receipt(new Receipt.Holder(new Uuid(1, 1), new Uuid(2, 2), partition), offset);
    }
}
