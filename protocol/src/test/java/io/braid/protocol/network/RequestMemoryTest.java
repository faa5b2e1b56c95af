package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.Frames;
import io.braid.protocol.HeapMeter;
import io.braid.protocol.InvalidRequestException;
import io.braid.protocol.Principal;
import io.braid.protocol.RequestDecoder;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private static final int LIMIT = 3_000_000;

    private final SharedBudget budget = new SharedBudget("requests", LIMIT, false);
    private final RequestMemory memory = new RequestMemory(
            new ClientBudgets(SharedBudget.UNLIMITED, budget, SharedBudget.UNLIMITED),
            new ConnectionState(
                    NodeRuntime.SYSTEM,
                    1,
                    "PLAINTEXT",
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                    Principal.ANONYMOUS));

    @Test
    void fetchWaitsUntilTheStateOfItsPartitionsFits() throws Exception {
        budget.adjust(Principal.ANONYMOUS, LIMIT - 300_000);
        assertThatThrownBy(() -> decodeFetch(1_000)).isInstanceOf(HeapMeter.ExhaustedException.class);
        assertThat(memory.isTooLarge()).isFalse();
        assertThat(memory.tryDecode()).isFalse();

        budget.release(Principal.ANONYMOUS, LIMIT - 300_000);
        assertThat(memory.tryDecode()).isTrue();
        int charged = decodeFetch(1_000);
        assertThat(charged).isBetween(480_000, 481_000);
        memory.release(0, charged);
        assertThat(budget.used()).isZero();
    }

    @Test
    void stateDoesNotMakeAFetchTooLarge() throws Exception {
        assertThat(decodeFetch(18_000)).isLessThan(LIMIT);
    }

    @Test
    void smallFetchBypassesTheBudget() throws Exception {
        assertThat(decodeFetch(40)).isPositive();
        assertThat(budget.used()).isZero();
    }

    /** Returns the charged bytes. */
    private int decodeFetch(int partitions) throws InvalidRequestException {
        var topic = new FetchRequestData.FetchTopic().setTopic("orders");
        for (int i = 0; i < partitions; i++) {
            topic.partitions().add(new FetchRequestData.FetchPartition().setPartition(i));
        }
        byte[] frame = Frames.request(ApiKeys.FETCH, (short) 12, 1, new FetchRequestData().setTopics(List.of(topic)));
        new RequestDecoder(Frames.everything(), LIMIT, memory).decode(ByteBuffer.wrap(frame));
        return memory.onDecoded();
    }
}
