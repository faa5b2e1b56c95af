package io.braid.broker.http.record.write;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.Principal;
import io.braid.protocol.records.CommandId;
import java.io.ByteArrayInputStream;
import org.junit.jupiter.api.Test;

class IdempotencyKeyTest {
    /** Partitions store these numbers, so a change would apply the retries during an upgrade twice. */
    @Test
    void hashesAreStable() {
        IdempotencyKey id = new IdempotencyKey(new Principal("User", "ada"), "phone", "order-17");
        byte[] body = "{\"headers\": {\"type\": \"t\"}, \"value\": \"paid\"}".getBytes(UTF_8);
        var records = RecordParser.parse(
                new ByteArrayInputStream(body), 5, id.observe((part, json, headers, path) -> new byte[1]));
        id.addKey("orders", "17".getBytes(UTF_8), records.size());

        CommandId command = id.finish();

        assertThat(command).isEqualTo(new CommandId(0x4EAA77D7024C76A4L, 0x63878146));
        assertThat(command.transactionalId()).isEqualTo("__append.4eaa77d7024c76a4");
    }
}
