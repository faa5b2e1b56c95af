package io.braid.broker.group.streams;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The application instances of a group's members, and their endpoints for interactive queries. Owned by the group. */
final class Instances {
    private final String groupId;
    private final Map<String, StreamsInstance> byMember = new TreeMap<>();
    private final Map<String, Set<String>> membersByProcess = new HashMap<>();
    private long bytes;
    private long endpointEpoch;
    private boolean endpointsChanged = true;

    Instances(String groupId) {
        this.groupId = groupId;
    }

    /** Returns the instances by member id, in ascending order. */
    Map<String, StreamsInstance> all() {
        return Collections.unmodifiableMap(byMember);
    }

    StreamsInstance of(String memberId) {
        return byMember.getOrDefault(memberId, StreamsInstance.NONE);
    }

    /** Returns the ids of the members that run in the same process as a member, including its own. */
    Set<String> inProcessOf(String memberId) {
        return membersByProcess.getOrDefault(of(memberId).processId(), Set.of());
    }

    long bytes() {
        return bytes;
    }

    /** Returns the estimated heap usage of a member's instance, or 0 for an unknown member. */
    long bytesOf(String memberId) {
        return byMember.containsKey(memberId) ? of(memberId).bytes(groupId, memberId) : 0;
    }

    /** Stores the instance of a member, or removes it if it is null. */
    void put(String memberId, StreamsInstance instance) {
        onTasksChanged(memberId);
        bytes -= bytesOf(memberId);
        StreamsInstance before = byMember.remove(memberId);
        if (before != null) {
            membersByProcess.computeIfPresent(before.processId(), (process, members) -> {
                members.remove(memberId);
                return members.isEmpty() ? null : members;
            });
        }
        if (instance != null) {
            byMember.put(memberId, instance);
            membersByProcess
                    .computeIfAbsent(instance.processId(), process -> new HashSet<>())
                    .add(memberId);
        }
        bytes += bytesOf(memberId);
        onTasksChanged(memberId);
    }

    void onTasksChanged(String memberId) {
        endpointsChanged |= of(memberId).endpoint().isPresent();
    }

    void onTopicsChanged() {
        endpointsChanged = true;
    }

    /**
     * Returns a number that changes with the partitions of any endpoint. It is not persisted, so it follows the clock
     * to differ from the numbers that an earlier coordinator returned.
     */
    int endpointEpoch(long nowMs) {
        if (endpointsChanged) {
            endpointsChanged = false;
            endpointEpoch = Math.max(endpointEpoch + 1, nowMs);
        }
        return 1 + (int) (endpointEpoch % Integer.MAX_VALUE); // a new member sends 0 or -1
    }
}
