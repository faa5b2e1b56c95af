package io.braid.protocol.page;

import io.braid.protocol.HeapMeter;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * A Kafka API that returns a list without paging. Immutable.
 *
 * @param version the version in which its messages are embedded in page messages; it must never change
 */
record KafkaList(ApiKeys api, short version) {
    /** Returns the unpaged Kafka API that a key wraps. */
    static KafkaList of(short pagedKey) {
        return switch (pagedKey) {
            case PageApis.TRANSACTIONS -> new KafkaList(ApiKeys.LIST_TRANSACTIONS, (short) 2);
            case PageApis.ACLS -> new KafkaList(ApiKeys.DESCRIBE_ACLS, (short) 3);
            case PageApis.QUOTAS -> new KafkaList(ApiKeys.DESCRIBE_CLIENT_QUOTAS, (short) 1);
            default -> throw new IllegalArgumentException("API " + pagedKey + " wraps no Kafka API");
        };
    }

    void write(ByteWriter out, ApiMessage message) {
        ByteBuffer bytes = MessageUtil.toByteBufferAccessor(message, version).buffer();
        byte[] array = new byte[bytes.remaining()];
        bytes.get(array);
        out.writeBytes(array);
    }

    ApiMessage read(ByteReader in, ApiMessage empty) {
        byte[] bytes = in.readBytes();
        in.charge((long) bytes.length * HeapMeter.ELEMENT_BYTES); // worst case: every byte is an array element
        try {
            empty.read(new ByteBufferAccessor(ByteBuffer.wrap(bytes)), version);
            return empty;
        } catch (RuntimeException e) { // Kafka's message classes throw various exceptions for malformed input
            throw new MalformedException("invalid message for " + api + " version " + version, e);
        }
    }
}
