package io.braid.broker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An outdated layout would make the node reject the generated requests before their handlers see them. */
class RequestShapeTest {
    @ParameterizedTest
    @MethodSource("io.braid.broker.fuzz.VendorRequests#keys")
    void layoutOfAVendorRequestMatchesItsDecoder(short key) {
        RequestShape shape = RequestShape.of(key, (short) 0);
        RequestShape list = shape.all() // gets two elements, because settings are pairs
                .filter(field -> field.baseType().equals("ARRAY"))
                .findFirst()
                .orElse(shape);
        ByteBuffer body = ByteBuffer.wrap(
                new LargeRequest(list, 2, LargeRequest.Keys.CONSECUTIVE, "", Uuid.ONE_UUID, "group").write(shape));

        VendorRequests.api(key).newRequest().read(new ByteBufferAccessor(body), (short) 0);

        assertThat(body.remaining()).as(VendorRequests.api(key).name()).isZero();
    }
}
