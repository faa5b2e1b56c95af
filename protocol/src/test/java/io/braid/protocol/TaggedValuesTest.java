package io.braid.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaggedValuesTest {
    private static final short VERSION = 13;

    @ParameterizedTest
    @CsvSource({"7,8,9", "7,9,8", "8,7,9", "8,9,7", "9,7,8", "9,8,7"})
    void fieldsCanBeAddedInAnyOrder(int first, int second, int third) {
        List<Integer> tags = List.of(first, second, third);
        ProduceResponseData sent = new ProduceResponseData();
        tags.forEach(tag -> TaggedValues.addInt(sent, tag, 10 * tag));

        var received = new ProduceResponseData(MessageUtil.toByteBufferAccessor(sent, VERSION), VERSION);

        assertThat(tags).allMatch(tag -> TaggedValues.findInt(received, tag, -1) == 10 * tag);
    }
}
