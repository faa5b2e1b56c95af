package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.gateway.ModelBrokers.Call;
import io.braid.broker.gateway.ModelBrokers.Change;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends random requests of one connection through a gateway while leaders change, connections break and brokers run out
 * of memory. Changes to the same partition, group or transactional id must take effect in request order, and at most
 * once.
 */
@Tag("integration")
class RequestPipelineModelTest {
    private static final int SEEDS = 250;
    private static final int STEPS = 250;
    private static final int IN_FLIGHT = 5;
    private static final short VERSION = 9;

    /** The kinds of client workload. */
    enum Client {
        IDEMPOTENT(true, -1),
        ACKS_ALL(false, -1),
        ACKS_1(false, 1);

        private final boolean idempotent;
        private final int acks;

        Client(boolean idempotent, int acks) {
            this.idempotent = idempotent;
            this.acks = acks;
        }
    }

    @ParameterizedTest
    @EnumSource
    void changesKeepTheirOrderAndApplyOnce(Client client) {
        for (int seed = 0; seed < SEEDS; seed++) {
            new Run(client, seed, 1_000_000).check();
        }
    }

    @ParameterizedTest
    @EnumSource
    void orderHoldsWhenHeldRequestsTimeOut(Client client) {
        for (int seed = 0; seed < SEEDS; seed++) {
            new Run(client, seed, 30).check();
        }
    }

    /** Plants a bug that also sends retries to the old leader, which may still lead or lead again. */
    @ParameterizedTest
    @EnumSource(names = "IDEMPOTENT", mode = EnumSource.Mode.EXCLUDE)
    void modelDetectsHeldRequestSentTwice(Client client) {
        int caught = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Run run = new Run(client, seed, 1_000_000);
            run.planted = true;
            try {
                run.check();
            } catch (AssertionError e) {
                caught++;
            }
        }
        assertThat(caught).isPositive();
    }

    /** One connection. */
    private static final class Run implements RequestPipeline.Shell<Integer> {
        private final Client client;
        private final String name;
        private final boolean neverTimesOut;
        private final Random random;
        private final ModelBrokers brokers;
        private final RequestPipeline<Integer> lane;
        private final Routes routes = new Routes((version, request, error) -> failed(request, error));
        private final IdentityHashMap<Object, Integer> stamps = new IdentityHashMap<>();
        private final int[] sequences = new int[3];
        private final Map<Integer, Map<Integer, Errors>> responses = new TreeMap<>(); // by partition
        private final Map<Integer, Integer> rejections = new HashMap<>();
        private int sent;
        private long held;
        private long nowMs;
        private boolean awaits;
        private final Map<Integer, Integer> lastBroker = new HashMap<>(); // by request
        private boolean planted;

        Run(Client client, int seed, long holdMs) {
            this.client = client;
            this.name = client + " seed " + seed + " hold " + holdMs;
            this.neverTimesOut = holdMs > STEPS;
            this.random = new Random(seed);
            this.brokers = new ModelBrokers(random);
            this.lane = new RequestPipeline<>(this, holdMs);
        }

        void check() {
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            for (int shard = 0; shard < 3; shard++) {
                brokers.lead(shard, shard + 1);
            }
            for (int i = 0; i < 1000 && responses.size() < sent; i++) {
                brokers.ids().forEach(brokers::catchUp);
                brokers.ids().forEach(brokers::read);
                brokers.commit();
                brokers.ids().forEach(brokers::deliver);
                tick();
            }
            assertThat(responses).as(name + ": answers").hasSize(sent);
            assertThat(held).as(name + ": bytes held").isZero();
            brokers.contents().forEach(this::checkOrder);
            if (neverTimesOut && client.idempotent) {
                responses.forEach((request, errors) -> assertThat(errors.values())
                        .as(name + ": response to " + request)
                        .containsOnly(Errors.NONE));
            }
        }

        private void checkOrder(OrderingKey subject, List<Integer> changes) {
            List<Integer> order = new ArrayList<>();
            for (int stamp : changes) {
                boolean repeated = !order.isEmpty() && order.get(order.size() - 1) == stamp;
                if (!repeated || subject.kind() == RouteKind.LEADER) { // an immediately repeated commit is idempotent
                    order.add(stamp);
                }
            }
            assertThat(order).as(name + ": changes of " + subject).isSorted().doesNotHaveDuplicates();
            if (!client.idempotent && subject.kind() == RouteKind.LEADER) {
                int partition = subject.key().partition();
                assertThat(changes)
                        .as(name + ": rejected but written to " + subject)
                        .noneMatch(stamp -> responses.get(stamp).get(partition) == Errors.LEADER_NOT_AVAILABLE);
            }
        }

        private void step() {
            nowMs++;
            int broker = 1 + random.nextInt(3);
            switch (random.nextInt(16)) {
                case 0, 1, 2, 3 -> request();
                case 4, 5, 6 -> brokers.read(broker);
                case 7, 8, 9 -> brokers.deliver(broker);
                case 10 -> brokers.commit();
                case 11 -> {
                    if (random.nextInt(3) == 0) {
                        brokers.lead(random.nextInt(3), random.nextInt(8) == 0 ? ShardImage.NO_LEADER : broker);
                    }
                }
                case 12 -> {
                    brokers.catchUp(broker);
                    if (broker == MovingCluster.SELF) {
                        tick();
                    }
                }
                case 13 -> {
                    if (random.nextInt(3) == 0) {
                        brokers.breakLink(broker);
                    }
                }
                case 14 -> tick();
                default -> {
                    if (random.nextInt(3) == 0) {
                        brokers.fill(broker);
                    }
                }
            }
        }

        private void tick() {
            if (awaits) {
                awaits = false;
                lane.onChange(nowMs);
            }
        }

        // ---- the client

        private void request() {
            if (sent - responses.size() >= IN_FLIGHT) {
                return;
            }
            int stamp = sent++;
            String id = MovingCluster.idAt(1 + random.nextInt(3));
            ApiMessage request = switch (random.nextInt(6)) {
                case 0 -> new OffsetCommitRequestData().setGroupId(id);
                case 1 -> new EndTxnRequestData().setTransactionalId(id);
                default -> produce(stamp);
            };
            stamps.put(request, stamp);
            lane.onRequest(new ForwardedRequest<>(
                    stamp, routes.of(request.apiKey(), VERSION).orElseThrow(), VERSION, request, 10, nowMs));
        }

        private ProduceRequestData produce(int stamp) {
            TopicProduceData topic = new TopicProduceData().setName(MovingCluster.TOPIC);
            int only = random.nextInt(3);
            for (int partition = 0; partition < 3; partition++) {
                if (partition == only || random.nextInt(4) == 0) {
                    SimpleRecord record = new SimpleRecord(new byte[1]);
                    MemoryRecords records = client.idempotent
                            ? MemoryRecords.withIdempotentRecords(
                                    Compression.NONE, 9L, (short) 0, sequences[partition]++, record)
                            : MemoryRecords.withRecords(Compression.NONE, record);
                    PartitionProduceData data =
                            new PartitionProduceData().setIndex(partition).setRecords(records);
                    stamps.put(data, stamp);
                    topic.partitionData().add(data);
                }
            }
            ProduceRequestData request = new ProduceRequestData().setAcks((short) client.acks);
            request.topicData().add(topic);
            return request;
        }

        @Override
        public void respond(Integer request, Optional<ApiMessage> response) {
            assertThat(responses.put(request, errors(response.orElseThrow())))
                    .as(name + ": second response to " + request)
                    .isNull();
        }

        private static Map<Integer, Errors> errors(ApiMessage response) {
            Map<Integer, Errors> errors = new TreeMap<>();
            if (response instanceof ProduceResponseData produced) {
                produced.responses()
                        .forEach(topic -> topic.partitionResponses()
                                .forEach(partition ->
                                        errors.put(partition.index(), Errors.forCode(partition.errorCode()))));
            } else if (response instanceof EndTxnResponseData ended) {
                errors.put(0, Errors.forCode(ended.errorCode()));
            } else {
                ((OffsetCommitResponseData) response)
                        .topics()
                        .forEach(topic -> topic.partitions()
                                .forEach(partition -> errors.put(0, Errors.forCode(partition.errorCode()))));
            }
            return errors;
        }

        // ---- the gateway

        @Override
        public ClusterMap map() {
            return brokers.map();
        }

        @Override
        public void send(ForwardedRequest<Integer> forwarded, int broker, ApiMessage part) {
            List<Change> changes = new ArrayList<>();
            if (part instanceof ProduceRequestData produce) {
                produce.topicData()
                        .forEach(topic -> topic.partitionData().forEach(p -> {
                            OrderingKey subject = RouteKind.LEADER.orderingKey(
                                    map(), new RoutedItem<>(topic.name(), Uuid.ZERO_UUID, p.index(), p));
                            int sequence = client.idempotent
                                    ? ((MemoryRecords) p.records())
                                            .batchIterator()
                                            .next()
                                            .baseSequence()
                                    : -1;
                            changes.add(new Change(subject, p.index(), stamps.get(p), sequence, client.acks < 0));
                        }));
            } else {
                OrderingKey subject =
                        forwarded.routing.orderingKeys(map(), part).iterator().next();
                int shard = Math.floorMod(subject.key().name().hashCode(), 3);
                changes.add(new Change(subject, shard, stamps.get(part), -1, true));
            }
            Integer before = lastBroker.put(forwarded.request, broker);
            if (planted && before != null && forwarded.stage == ForwardedRequest.Stage.RETRYING) {
                brokers.send(before, new Call(changes, 0, 0, rejection -> {}, () -> {}, errors -> {}));
            }
            brokers.send(
                    broker,
                    new Call(
                            changes,
                            rejections.getOrDefault(broker, 0),
                            map().image().version(),
                            rejection -> {
                                rejections.put(broker, rejection);
                                lane.onUnsent(forwarded, part, nowMs);
                            },
                            () -> lane.onLost(forwarded, part, nowMs),
                            errors -> lane.onResponse(forwarded, part, Optional.of(respond(part, errors)), nowMs)));
        }

        private static ApiMessage respond(ApiMessage part, List<Errors> errors) {
            if (part instanceof ProduceRequestData produce) {
                ProduceResponseData response = new ProduceResponseData();
                int next = 0;
                for (TopicProduceData topic : produce.topicData()) {
                    TopicProduceResponse responded = new TopicProduceResponse().setName(topic.name());
                    for (PartitionProduceData partition : topic.partitionData()) {
                        responded
                                .partitionResponses()
                                .add(new PartitionProduceResponse()
                                        .setIndex(partition.index())
                                        .setErrorCode(errors.get(next++).code()));
                    }
                    response.responses().add(responded);
                }
                return response;
            }
            boolean moved = errors.get(0) == Errors.NOT_LEADER_OR_FOLLOWER;
            return failed(part, moved ? Errors.NOT_COORDINATOR : errors.get(0));
        }

        private static ApiMessage failed(ApiMessage request, Errors error) {
            return request instanceof EndTxnRequestData
                    ? new EndTxnResponseData().setErrorCode(error.code())
                    : new OffsetCommitResponseData()
                            .setTopics(List.of(new OffsetCommitResponseTopic()
                                    .setPartitions(
                                            List.of(new OffsetCommitResponsePartition().setErrorCode(error.code())))));
        }

        @Override
        public void awaitChange() {
            awaits = true;
        }

        @Override
        public boolean hold(long bytes) {
            held += bytes;
            return true;
        }

        @Override
        public void release(long bytes) {
            held -= bytes;
        }
    }
}
