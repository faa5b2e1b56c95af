package io.braid.client.consumer.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.consumer.PartitionSet;
import io.braid.client.network.Backoff;
import io.braid.protocol.scan.Matches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates members and a coordinator on a network that loses requests and responses, while members join, leave, stall
 * and are killed. Two current members never own the same partition, and committed offsets never decrease.
 */
class GroupModelTest {
    private static final long MS = 1_000_000;
    private static final int PARTITIONS = 9;
    private static final int STEPS = 2500;
    private static final long LATE_NS = 20_000 * MS;

    private Random random = new Random(0);
    private ModelCoordinator coordinator = new ModelCoordinator(PARTITIONS);
    private final List<SimMember> members = new ArrayList<>();
    private long nowNs;
    private int names;

    /** One member and its commits, with an application that counts up from the committed offset. */
    private final class SimMember implements MemberEvents {
        final String id = "m" + names++;
        final ServerAssignedMembership core = new ServerAssignedMembership(
                GroupConfig.builder("g").build(),
                id,
                new Backoff(Duration.ofMillis(20), Duration.ofMillis(100), random::nextDouble),
                nowNs);
        final CommitQueue commits =
                new CommitQueue("g", new Backoff(Duration.ofMillis(20), Duration.ofMillis(100), random::nextDouble));
        final Map<Integer, Long> positions = new HashMap<>();
        Optional<Runnable> heartbeatResponse = Optional.empty();
        Optional<Runnable> commitResponse = Optional.empty();
        Optional<Integer> revoking = Optional.empty();
        PartitionSet revoked = PartitionSet.EMPTY;
        boolean left;
        long asleepUntilNs;

        SimMember() {
            core.subscribe(Subscription.to(Set.of(ModelCoordinator.TOPIC)), nowNs);
        }

        /** Performs one possible action of this member. */
        void step(boolean lossy) {
            if (nowNs < asleepUntilNs) {
                return;
            }
            core.alive(nowNs);
            switch (random.nextInt(6)) {
                case 0 -> beat(lossy);
                case 1 -> heartbeatResponse.ifPresent(this::deliver);
                case 2 -> work();
                case 3 -> sendCommits(lossy);
                case 4 -> commitResponse.ifPresent(this::deliver);
                default -> giveUp();
            }
            core.takeEvents().forEach(event -> event.dispatch(this));
            commits.expire(nowNs);
            commits.takeFinished();
        }

        private void deliver(Runnable response) {
            response.run();
        }

        private void beat(boolean lossy) {
            core.poll(nowNs).ifPresent(call -> {
                boolean arrives = !lossy || random.nextInt(8) > 0;
                ConsumerGroupHeartbeatResponseData response =
                        arrives ? coordinator.heartbeat((ConsumerGroupHeartbeatRequestData) call.request()) : null;
                boolean returns = arrives && (!lossy || random.nextInt(8) > 0);
                heartbeatResponse = Optional.of(() -> {
                    heartbeatResponse = Optional.empty();
                    if (returns) {
                        core.onResponse(call, response, nowNs);
                    } else {
                        core.onNoResponse(call, nowNs);
                    }
                });
            });
        }

        private void work() {
            if (positions.isEmpty() || core.identity().epoch() < 0) {
                return;
            }
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            positions.replaceAll((partition, position) -> position + random.nextInt(3));
            positions.forEach((partition, position) -> offsets.put(
                    new TopicPartition(ModelCoordinator.TOPIC, partition), new OffsetAndMetadata(position)));
            commits.add(offsets, Matches.NONE, topic -> null, nowNs + LATE_NS);
        }

        private void sendCommits(boolean lossy) {
            Map<TopicPartition, OffsetAndMetadata> batch = commits.next(nowNs);
            if (batch.isEmpty()) {
                return;
            }
            MemberIdentity identity = core.identity();
            boolean arrives = !lossy || random.nextInt(8) > 0;
            Map<TopicPartition, Errors> outcomes = arrives ? coordinator.commit(identity, batch) : Map.of();
            boolean returns = arrives && (!lossy || random.nextInt(8) > 0);
            commitResponse = Optional.of(() -> {
                commitResponse = Optional.empty();
                if (returns) {
                    commits.onOutcomes(outcomes, identity.epoch() >= 0, nowNs);
                } else {
                    commits.onNoResponse(nowNs);
                }
            });
        }

        /** Like {@link GroupMember}, completes a revocation only after the preceding commits. */
        private void giveUp() {
            if (revoking.isPresent() && commits.open().isEmpty()) {
                int revocation = revoking.get();
                revoking = Optional.empty();
                core.onRevoked(revocation, nowNs);
                commits.onGone(revoked.minus(core.owned()));
            }
        }

        @Override
        public void revoke(int revocation, PartitionSet partitions) {
            revoking = Optional.of(revocation);
            revoked = partitions;
            partitions.toTopicPartitions().forEach(partition -> positions.remove(partition.partition()));
        }

        @Override
        public void assign(PartitionSet added, PartitionSet whole) {
            added.toTopicPartitions()
                    .forEach(partition ->
                            positions.put(partition.partition(), coordinator.committed(partition.partition())));
        }

        @Override
        public void lose(PartitionSet partitions) {
            partitions.toTopicPartitions().forEach(partition -> positions.remove(partition.partition()));
            revoking = Optional.empty();
            commits.onGone(partitions);
        }

        @Override
        public void wantTopics(Set<String> names, Set<Uuid> ids) {
            core.onTopics(List.of(new KnownTopic(ModelCoordinator.TOPIC, ModelCoordinator.ID, PARTITIONS)), nowNs);
        }

        @Override
        public void left() {
            left = true;
        }

        @Override
        public void fail(KafkaException fatal) {
            throw new AssertionError(fatal);
        }

        @Override
        public void coordinatorMoved() {
            throw new AssertionError("the coordinator never moves");
        }

        @Override
        public void wantAllTopics() {
            throw new AssertionError("subscribed by name");
        }

        @Override
        public void compute(int round, Supplier<Map<String, byte[]>> parts) {
            throw new AssertionError("the coordinator assigns");
        }
    }

    private void disturb() {
        int description = random.nextInt(100);
        if (description < 2 && members.size() < 5) {
            members.add(new SimMember());
        } else if (members.isEmpty()) {
            return;
        }
        SimMember one = members.get(random.nextInt(members.size()));
        if (description == 2) {
            one.core.leave(nowNs);
        } else if (description == 3) {
            members.remove(one); // killed: the coordinator notices only when the session expires
        } else if (description == 4) {
            one.asleepUntilNs = nowNs + 5000 * MS;
        } else if (description == 5) {
            List<String> known = coordinator.members();
            if (!known.isEmpty()) {
                coordinator.expire(known.get(random.nextInt(known.size())));
            }
        }
        members.removeIf(member -> member.left);
    }

    private void checkOwners() {
        Set<TopicPartition> owned = new HashSet<>();
        for (SimMember member : members) {
            if (coordinator.counts(member.core.identity())) {
                for (TopicPartition partition : member.core.owned().toTopicPartitions()) {
                    assertThat(owned.add(partition))
                            .as("%s is owned by two members", partition)
                            .isTrue();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void noPartitionHasTwoOwnersAndCommittedOffsetsNeverDecrease(long seed) {
        random = new Random(seed);
        for (int step = 0; step < STEPS; step++) {
            nowNs += random.nextInt(60) * MS;
            disturb();
            if (!members.isEmpty()) {
                members.get(random.nextInt(members.size())).step(true);
            }
            checkOwners();
        }
        settle();
    }

    /** Runs without faults until every member has its target assignment and everything is committed. */
    private void settle() {
        members.add(new SimMember());
        for (String known : coordinator.members()) {
            if (members.stream().noneMatch(member -> member.id.equals(known))) {
                coordinator.expire(known);
            }
        }
        for (int step = 0; step < 60_000 && !settled(); step++) {
            nowNs += 20 * MS;
            members.get(random.nextInt(members.size())).step(false);
            members.removeIf(member -> member.left);
            checkOwners();
        }
        assertThat(settled()).isTrue();
    }

    private boolean settled() {
        Map<String, PartitionSet> owned = new HashMap<>();
        members.forEach(member -> owned.put(member.id, member.core.owned()));
        return members.stream().allMatch(member -> coordinator.members().contains(member.id))
                && coordinator.settled(owned);
    }
}
