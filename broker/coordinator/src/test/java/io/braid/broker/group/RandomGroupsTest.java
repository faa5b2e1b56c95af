package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.CoreDriver.Sent;
import io.braid.broker.group.decision.SyncGroup;
import io.braid.broker.group.record.ClassicGroupChanged;
import io.braid.broker.group.record.ClassicGroupRemoved;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates clients that randomly join, sync, heartbeat, commit, leave, crash, get replaced or use stale generations,
 * across coordinator restarts. After every step: no partition has two owners in one generation, generations never
 * decrease and include all joined members, members receive the assignment that was written, stale requests are
 * rejected, expired members are removed, and replaying the log yields the current state.
 */
class RandomGroupsTest {
    private static final int PARTITIONS = 12;
    private static final int STEPS = 1500;
    private static final List<String> GROUPS = List.of("a", "b");

    private final CoreDriver driver = CoreDriver.withoutDelay();
    private final Map<String, Integer> generations = new HashMap<>();
    private final Map<String, Long> offsets = new HashMap<>();
    private final Map<String, ClassicGroupChanged> written = new HashMap<>();
    /** The time of each member's last request, by group and member id. A coordinator restart renews all sessions. */
    private final Map<String, Long> lastRequestMs = new HashMap<>();
    /** All clients that ever existed, for sending stale requests. */
    private final List<Client> allClients = new ArrayList<>();

    private int checked;

    /** A client that behaves like a consumer, with one request at a time. */
    private static final class Client {
        final String group;
        final String instanceId;
        final int version;
        String memberId = "";
        int generation = -1;
        boolean mustSync;
        Sent<JoinGroupResponseData> joining;
        Sent<SyncGroupResponseData> syncing;
        boolean syncChecked;
        int joinedGeneration = -1;
        List<JoinGroupResponseMember> led = List.of();
        Set<Integer> owned = Set.of();

        Client(String group, String instanceId, int version) {
            this.group = group;
            this.instanceId = instanceId;
            this.version = version;
        }

        void reset() {
            generation = -1;
            joining = null;
            syncing = null;
            mustSync = false;
            owned = Set.of();
        }
    }

    private final List<Client> clients = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void partitionsHaveOneOwnerAndReplayMatchesState(long seed) {
        Random random = new Random(seed);
        driver.createTopic("t", PARTITIONS);
        for (int step = 0; step < STEPS; step++) {
            step(random);
            checkGenerations();
            checkJoins();
            checkSyncs();
            checkOwners();
            checkSessions();
            if (step % 50 == 0) {
                assertThat(CoreDriver.stateOf(driver.replayed())).isEqualTo(CoreDriver.stateOf(driver.core));
            }
        }
        assertThat(generations.values()).as("rebalances").anyMatch(generation -> generation > 20);
        checkAllRequestsComplete();
    }

    // ---- steps

    private void step(Random random) {
        int description = random.nextInt(100);
        if (description < 5 && clients.size() < 8) {
            String group = GROUPS.get(random.nextInt(GROUPS.size()));
            boolean isStatic = random.nextInt(3) == 0;
            clients.add(new Client(group, isStatic ? "i" + random.nextInt(3) : null, random.nextBoolean() ? 9 : 5));
            allClients.add(clients.get(clients.size() - 1));
        } else if (description < 12) {
            driver.advance(random.nextInt(4000));
        } else if (description < 13) {
            driver.advance(CoreDriver.SESSION_MS + 1);
        } else if (description < 14) {
            driver.restart();
            lastRequestMs.clear();
            driver.core
                    .groups()
                    .forEach(group -> ((ClassicGroup) group)
                            .members()
                            .forEach(member -> lastRequestMs.put(group.groupId() + member.memberId(), driver.nowMs)));
            clients.forEach(client -> {
                client.joining = null;
                client.syncing = null;
            });
        } else if (description < 20 && !allClients.isEmpty()) {
            outOfDate(allClients.get(random.nextInt(allClients.size())), random);
        } else if (!clients.isEmpty()) {
            act(clients.get(random.nextInt(clients.size())), random);
        }
    }

    private void act(Client client, Random random) {
        if (client.joining != null || client.syncing != null) {
            if (takeJoin(client) || takeSync(client)) {
                return;
            }
        }
        if (client.joining != null || client.syncing != null) {
            return;
        }
        if (client.mustSync) {
            client.mustSync = false;
            client.syncing = sync(client);
            return;
        }
        int description = random.nextInt(20);
        if (description == 0) {
            clients.remove(client); // crashes without leaving
        } else if (description == 1 && !client.memberId.isEmpty()) {
            driver.leave(
                    client.group,
                    new MemberIdentity().setMemberId(client.memberId).setGroupInstanceId(client.instanceId));
            client.owned = Set.of();
            clients.remove(client);
        } else if (client.generation < 0) {
            client.owned = Set.of();
            client.joining = driver.join(
                    CoreDriver.joinRequest(client.group, client.memberId, "range")
                            .setGroupInstanceId(client.instanceId),
                    client.version);
        } else if (description < 5) {
            commit(client, random);
        } else {
            Errors error = beat(client, client.generation);
            onError(client, error);
        }
    }

    /** Sends a request with a possibly stale identity or generation, which must succeed only if both are current. */
    private void outOfDate(Client client, Random random) {
        int generation = client.joinedGeneration - random.nextInt(2);
        if (client.memberId.isEmpty() || generation < 0) {
            return;
        }
        if (random.nextBoolean()) {
            beat(client, generation);
            return;
        }
        int partition = random.nextInt(PARTITIONS);
        String key = client.group + partition;
        boolean member = isMember(client, generation);
        long before = driver.committed(client.group, "t", partition);
        Errors error = driver.commit(
                client.group, client.memberId, client.instanceId, generation, "t", partition, before + 1000);
        if (error == Errors.NONE) {
            assertThat(member)
                    .as("a commit of %s in %s", client.memberId, generation)
                    .isTrue();
            lastRequestMs(client);
            offsets.put(key, before + 1000);
        } else {
            assertThat(driver.committed(client.group, "t", partition)).isEqualTo(before);
        }
    }

    private Errors beat(Client client, int generation) {
        Errors error = driver.heartbeat(client.group, generation, client.memberId, client.instanceId);
        if (error == Errors.NONE) {
            assertThat(isMember(client, generation))
                    .as("a heartbeat of %s in %s", client.memberId, generation)
                    .isTrue();
        }
        if (error == Errors.NONE || error == Errors.REBALANCE_IN_PROGRESS) {
            lastRequestMs(client);
        }
        return error;
    }

    private void lastRequestMs(Client client) {
        lastRequestMs.put(client.group + client.memberId, driver.nowMs);
    }

    private Optional<ClassicGroup> group(String groupId) {
        return driver.core.groups().stream()
                .filter(group -> group.groupId().equals(groupId))
                .map(group -> (ClassicGroup) group)
                .findFirst();
    }

    /** Returns whether the client is a member in that generation and, if it is static, still owns its instance id. */
    private boolean isMember(Client client, int generation) {
        return group(client.group)
                .filter(group -> group.generation() == generation)
                .flatMap(group -> client.instanceId == null
                        ? group.member(client.memberId)
                        : group.memberOfInstance(client.instanceId))
                .filter(member -> member.memberId().equals(client.memberId))
                .isPresent();
    }

    private void commit(Client client, Random random) {
        for (int partition : client.owned) {
            String key = client.group + partition;
            long next = offsets.getOrDefault(key, 0L) + random.nextInt(3);
            Errors error = driver.commit(
                    client.group, client.memberId, client.instanceId, client.generation, "t", partition, next);
            if (error == Errors.NONE) {
                assertThat(isMember(client, client.generation)).isTrue();
                lastRequestMs(client);
                offsets.put(key, next);
                assertThat(driver.committed(client.group, "t", partition)).isEqualTo(next);
            }
        }
    }

    private void onError(Client client, Errors error) {
        if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.FENCED_INSTANCE_ID) {
            client.memberId = "";
            client.reset();
        } else if (error != Errors.NONE) {
            client.reset();
        }
    }

    // ---- responses

    private boolean takeJoin(Client client) {
        if (client.joining == null || !client.joining.isDone()) {
            return false;
        }
        JoinGroupResponseData response = client.joining.response;
        client.joining = null;
        Errors error = Errors.forCode(response.errorCode());
        if (error == Errors.MEMBER_ID_REQUIRED) {
            client.memberId = response.memberId();
        } else if (error != Errors.NONE) {
            onError(client, error);
        } else {
            client.memberId = response.memberId();
            client.generation = response.generationId();
            client.joinedGeneration = response.generationId();
            boolean leads = response.leader().equals(response.memberId()) && !response.skipAssignment();
            client.led = leads ? response.members() : List.of();
            client.mustSync = true;
        }
        return true;
    }

    private Sent<SyncGroupResponseData> sync(Client client) {
        SyncGroupRequestData request = new SyncGroupRequestData()
                .setGroupId(client.group)
                .setGenerationId(client.generation)
                .setMemberId(client.memberId)
                .setGroupInstanceId(client.instanceId);
        for (int i = 0; i < client.led.size(); i++) {
            byte[] partitions = new byte[PARTITIONS];
            for (int p = 0; p < PARTITIONS; p++) {
                partitions[p] = (byte) (p % client.led.size() == i ? 1 : 0);
            }
            request.assignments()
                    .add(new SyncGroupRequestAssignment()
                            .setMemberId(client.led.get(i).memberId())
                            .setAssignment(partitions));
        }
        client.syncChecked = false;
        return driver.submit(reply -> new SyncGroup(request, CoreDriver.from(5), reply));
    }

    private boolean takeSync(Client client) {
        if (client.syncing == null || !client.syncing.isDone()) {
            return false;
        }
        SyncGroupResponseData response = client.syncing.response;
        client.syncing = null;
        Errors error = Errors.forCode(response.errorCode());
        onError(client, error);
        if (error == Errors.NONE) {
            client.owned = new HashSet<>();
            for (int p = 0; p < response.assignment().length; p++) {
                if (response.assignment()[p] == 1) {
                    client.owned.add(p);
                }
            }
        }
        return true;
    }

    // ---- invariants

    /** Checks that a generation holds the members that joined it, plus static members that may be absent. */
    private void checkJoins() {
        List<JoinGroupResponseData> fresh = new ArrayList<>();
        List<String> groups = new ArrayList<>();
        for (Client client : allClients) {
            if (client.joining == null || client.joining.response == null) {
                continue;
            }
            JoinGroupResponseData response = client.joining.response;
            if (response.errorCode() != Errors.NONE.code() || client.joinedGeneration == response.generationId()) {
                continue;
            }
            lastRequestMs.put(client.group + response.memberId(), driver.nowMs);
            client.memberId = response.memberId();
            client.joinedGeneration = response.generationId();
            if (!response.skipAssignment()) {
                fresh.add(response);
                groups.add(client.group);
            }
        }
        for (int i = 0; i < fresh.size(); i++) {
            JoinGroupResponseData response = fresh.get(i);
            for (JoinGroupResponseMember row : response.members()) {
                assertThat(row.groupInstanceId() != null || hasJoined(groups.get(i), row, response.generationId()))
                        .as("%s is in generation %s", row.memberId(), response.generationId())
                        .isTrue();
            }
        }
    }

    private boolean hasJoined(String group, JoinGroupResponseMember row, int generation) {
        return allClients.stream()
                .anyMatch(client -> client.group.equals(group)
                        && client.memberId.equals(row.memberId())
                        && client.joinedGeneration >= generation);
    }

    /** Checks that each member received its own assignment, as written for the generation. */
    private void checkSyncs() {
        for (Client client : allClients) {
            if (client.syncing == null || client.syncing.response == null || client.syncChecked) {
                continue;
            }
            client.syncChecked = true;
            if (client.syncing.response.errorCode() == Errors.NONE.code()) {
                ClassicGroupChanged last = written.get(client.group);
                assertThat(last.generation())
                        .as("generation of the sync response")
                        .isEqualTo(client.generation);
                assertThat(last.members())
                        .filteredOn(member -> member.memberId().equals(client.memberId))
                        .singleElement()
                        .satisfies(member ->
                                assertThat(client.syncing.response.assignment()).isEqualTo(member.assignment()));
                lastRequestMs(client);
            }
        }
    }

    /** Checks that no member of a stable group has exceeded its session timeout. */
    private void checkSessions() {
        for (Group of : driver.core.groups()) {
            ClassicGroup group = (ClassicGroup) of;
            if (group.state() == ClassicState.STABLE) {
                for (ClassicMember member : group.members()) {
                    long silentMs = driver.nowMs
                            - lastRequestMs.getOrDefault(group.groupId() + member.memberId(), driver.nowMs);
                    assertThat(silentMs)
                            .as("time since the last request of %s", member.memberId())
                            .isLessThanOrEqualTo(CoreDriver.SESSION_MS);
                }
                assertThat(group.members().stream()
                                .filter(ClassicMember::isStatic)
                                .map(ClassicMember::instanceId))
                        .doesNotHaveDuplicates();
            }
        }
    }

    private void checkOwners() {
        Map<String, Client> owners = new HashMap<>();
        for (Client client : clients) {
            boolean believed = driver.core.groups().stream()
                    .filter(group -> group.groupId().equals(client.group))
                    .map(group -> (ClassicGroup) group)
                    .anyMatch(group -> group.generation() == client.generation
                            && group.member(client.memberId).isPresent());
            if (believed) {
                for (int partition : client.owned) {
                    Client other = owners.put(client.group + partition, client);
                    assertThat(other).as("owners of %s", partition).isNull();
                }
            }
        }
    }

    private void checkGenerations() {
        for (; checked < driver.log.size(); checked++) {
            if (driver.log.get(checked) instanceof ClassicGroupRemoved removed) {
                generations.remove(removed.groupId());
                written.remove(removed.groupId());
            } else if (driver.log.get(checked) instanceof ClassicGroupChanged changed) {
                int before = generations.getOrDefault(changed.groupId(), 0);
                assertThat(changed.generation()).isGreaterThanOrEqualTo(before);
                generations.put(changed.groupId(), changed.generation());
                written.put(changed.groupId(), changed);
            }
        }
    }

    private void checkAllRequestsComplete() {
        List<Client> waiting = clients.stream()
                .filter(client -> client.joining != null || client.syncing != null)
                .toList();
        driver.advance(10 * CoreDriver.REBALANCE_MS);
        assertThat(waiting)
                .allMatch(client -> client.joining == null || client.joining.isDone())
                .allMatch(client -> client.syncing == null || client.syncing.isDone());
        assertThat(driver.core.groups()).allMatch(Group::isEmpty);
    }
}
