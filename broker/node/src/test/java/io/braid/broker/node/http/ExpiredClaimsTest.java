package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.protocol.records.CommandId;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator can let ids outlast the records of their claims. */
class ExpiredClaimsTest {
    private static final String ID = "idempotency-key";

    @Test
    void idIsNotStoredAgainAfterItsClaimWasDeleted(@TempDir Path data) throws Exception {
        try (TestNode node = TestNode.start(data, "log.retention.check.interval.ms", "50")) {
            TestHttpClient http = new TestHttpClient(node.adminAddress());
            http.post("/v1/topics", "{'name': 'one', 'partitions': 1}");
            http.post("/v1/topics", "{'name': 'other', 'partitions': 1}");
            String append = "{'appends': [{'topic': 'one', 'key': 'a', 'records': [{'value': 1}]}]}";
            assertThat(http.post("/v1/append", append, ID, "x").status()).isEqualTo(200);

            String claims = "/v1/topics/" + CommandId.CLAIMS_TOPIC;
            assertThat(http.get(claims + "/records").json().get("records")).hasSize(1);
            assertThat(http.send("PATCH", claims, "{'settings': {'retention.ms': '1'}}")
                            .status())
                    .isEqualTo(204);
            Waits.await("the claim is deleted")
                    .until(() ->
                            http.get(claims + "/records").json().get("records").isEmpty());

            assertThat(http.post("/v1/append", append, ID, "x").json().has("duplicate"))
                    .isTrue();
            assertThat(http.post("/v1/append", append.replace("one", "other"), ID, "x")
                            .status())
                    .isEqualTo(422);
            assertThat(http.post("/v1/append/search", "{'topics': ['one']}", ID, "x")
                            .json()
                            .get("positions"))
                    .hasSize(1);
        }
    }
}
