package io.braid.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.fetch.IncrementalFetch.Order;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.junit.jupiter.api.Test;

class IncrementalFetchTest {
    private static final FetchKey A0 = key("a", 0);

    private final Map<FetchKey, Long> offsets = new LinkedHashMap<>();
    private IncrementalFetch<FetchKey> session = new IncrementalFetch<>(Order.AS_GIVEN, false, 3);

    @Test
    void orderDecidesWhetherATopicIsNamedTwice() {
        List.of(A0, key("a", 1), key("b", 0), key("a", 2)).forEach(key -> offsets.put(key, 0L));
        assertThat(next().topics()).extracting(FetchTopic::topic).containsExactly("a", "b", "a");

        session = new IncrementalFetch<>(Order.BY_TOPIC, false, 0);

        assertThat(next().topics()).extracting(FetchTopic::topic).containsExactly("a", "b");
    }

    @Test
    void restartDuringARequestClosesTheSessionThatItsResponseGrants() {
        assertThat(next().sessionId()).isEqualTo(3);

        session.restart();
        session.onResponse(7);

        assertThat(next()).isEqualTo(new FetchRequestData().setSessionId(7).setSessionEpoch(0));
    }

    @Test
    void partitionThatIsAddedAsNewIsForgottenFirst() {
        offsets.put(A0, 0L);
        next();
        session.onResponse(7);

        session.remove(A0, true);
        session.addAsNew(A0);
        session.touch(A0);

        FetchRequestData forgetting = next();
        assertThat(forgetting.topics()).isEmpty();
        assertThat(forgetting.forgottenTopicsData()).hasSize(1);
        session.onResponse(7);
        assertThat(next().topics()).hasSize(1);
    }

    @Test
    void brokerHasTheClientsOffsetsAfterAnyChangesAndLostRequests() {
        Random random = new Random(1);
        Map<FetchKey, Long> broker = new HashMap<>();
        for (int round = 0; round < 2_000; round++) {
            for (int changes = random.nextInt(8); changes > 0; changes--) {
                change(key("t" + random.nextInt(2), random.nextInt(3)), random);
            }
            if (random.nextInt(10) == 0) {
                next();
                session.restart();
            }
            do {
                apply(next(), broker);
                session.onResponse(random.nextInt(10) == 0 ? IncrementalFetch.NO_SESSION : 7);
            } while (session.changedCount() > 0);
            assertThat(broker).as("round %d", round).isEqualTo(offsets);
        }
    }

    private void change(FetchKey key, Random random) {
        boolean isNew = offsets.put(key, random.nextLong()) == null;
        if (isNew && random.nextBoolean()) {
            session.add(key);
        } else if (isNew) {
            session.addAsNew(key);
        } else if (random.nextBoolean()) {
            session.touch(key);
        } else {
            offsets.remove(key);
            session.remove(key, true);
        }
    }

    private static void apply(FetchRequestData request, Map<FetchKey, Long> broker) {
        if (request.sessionEpoch() == 0) {
            broker.clear();
        }
        for (var topic : request.topics()) {
            topic.partitions().forEach(one -> broker.put(key(topic.topic(), one.partition()), one.fetchOffset()));
        }
        for (var topic : request.forgottenTopicsData()) {
            topic.partitions().forEach(one -> broker.remove(key(topic.topic(), one)));
        }
    }

    private FetchRequestData next() {
        return session.next(
                offsets.keySet(),
                key -> new FetchPartition().setPartition(key.partition()).setFetchOffset(offsets.get(key)));
    }

    private static FetchKey key(String topic, int partition) {
        return new FetchKey(Uuid.ZERO_UUID, topic, partition);
    }
}
