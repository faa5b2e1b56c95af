package io.braid.broker.group.streams;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Assigns active and standby tasks. The members' counts of active tasks differ by at most one, as do their counts of
 * stateful active tasks. Within these limits, a task stays with its member, or moves to a member or process that has
 * its state. The copies of a task are in different processes. Deterministic; each instance is used once.
 */
final class StickyTaskAssignor {
    /** A member and its previous target. */
    record Candidate(String memberId, String processId, PartitionSet previous) {}

    /** @param stateful whether each subtopology has changelogs, and therefore standby tasks */
    record Input(List<Candidate> members, List<Integer> taskCounts, List<Boolean> stateful, int standbyReplicas) {
        long cost() {
            long tasks = taskCounts.stream().mapToLong(count -> count).sum();
            return members.size() + tasks * (1L + standbyReplicas);
        }
    }

    /** An application instance. */
    private static final class Host {
        final int index;
        final List<Worker> workers = new ArrayList<>();
        int tasks;

        /** The number of its workers that may still exceed the quota by one. */
        int extras;

        Host(int index) {
            this.index = index;
        }

        double load() {
            return (double) tasks / workers.size();
        }
    }

    /** A member. */
    private static final class Worker {
        final String memberId;
        final Host host;
        final int thread;
        final Map<Uuid, RangeSet.Builder> target = new HashMap<>();
        int tasks;

        Worker(String memberId, Host host) {
            this.memberId = memberId;
            this.host = host;
            this.thread = host.workers.size();
        }
    }

    /** A task with its holders. In both lists, the active copy comes first. */
    private static final class Task {
        final int subtopology;
        final int partition;
        final List<Worker> previous = new ArrayList<>(1);
        final List<Worker> holders = new ArrayList<>(1);
        Worker previousActive;

        Task(int subtopology, int partition) {
            this.subtopology = subtopology;
            this.partition = partition;
        }

        boolean isOn(Host host) {
            return holders.stream().anyMatch(holder -> holder.host.index == host.index);
        }

        void giveTo(Worker worker) {
            holders.add(worker);
            worker.tasks++;
            worker.host.tasks++;
        }
    }

    /** Breaks ties by alternating among the hosts. */
    private static final Comparator<Worker> LEAST_LOADED = Comparator.<Worker>comparingInt(worker -> worker.tasks)
            .thenComparingInt(worker -> worker.thread)
            .thenComparingInt(worker -> worker.host.index);

    private final Map<String, Host> hosts = new LinkedHashMap<>();
    private final List<Worker> workers = new ArrayList<>();
    private final List<List<Task>> tasks = new ArrayList<>();

    // Every worker gets the quota of active tasks, and some get an extra task.
    private int quota;
    private int extras;

    private StickyTaskAssignor(Input input) {
        for (int count : input.taskCounts()) {
            int subtopology = tasks.size();
            tasks.add(IntStream.range(0, count)
                    .mapToObj(partition -> new Task(subtopology, partition))
                    .toList());
        }
        for (Candidate member : input.members()) {
            Host host = hosts.computeIfAbsent(member.processId(), id -> new Host(hosts.size()));
            Worker worker = new Worker(member.memberId(), host);
            host.workers.add(worker);
            workers.add(worker);
            member.previous()
                    .forEach((key, ranges) -> ranges.forEach(partition -> addPrevious(worker, key, partition)));
        }
    }

    /** Returns the target of each member, by member id. */
    static Map<String, PartitionSet> assign(Input input) {
        if (input.members().isEmpty()) {
            return Map.of();
        }
        StickyTaskAssignor assignor = new StickyTaskAssignor(input);
        Map<Boolean, List<Task>> byState = assignor.tasks.stream()
                .flatMap(List::stream)
                .collect(Collectors.partitioningBy(task -> input.stateful().get(task.subtopology)));
        List<Task> stateful = byState.get(true);
        int total = stateful.size() + byState.get(false).size();
        assignor.assignActive(stateful, stateful.size());
        assignor.assignActive(byState.get(false), total);
        assignor.assignStandby(stateful, Math.min(input.standbyReplicas(), assignor.hosts.size() - 1), total);
        return assignor.targets();
    }

    private void addPrevious(Worker worker, Uuid key, int partition) {
        int subtopology = Tasks.subtopology(key);
        if (subtopology < tasks.size() && partition < tasks.get(subtopology).size()) {
            Task task = tasks.get(subtopology).get(partition);
            if (Tasks.isActive(key)) {
                task.previousActive = worker;
            }
            task.previous.add(Tasks.isActive(key) ? 0 : task.previous.size(), worker);
        }
    }

    /** @param total the number of these tasks plus the number of those already assigned */
    private void assignActive(List<Task> open, int total) {
        setQuota(total);
        // In partition order, a member with too many tasks loses some of each subtopology.
        List<Task> byPartition = open.stream()
                .sorted(Comparator.comparingInt(task -> task.partition))
                .toList();
        byPartition.forEach(
                task -> offer(task, Stream.ofNullable(task.previousActive).toList()));
        byPartition.forEach(task -> offer(task, task.previous));
        Map<Integer, Queue<Worker>> byHost = new HashMap<>();
        for (Task task : byPartition) {
            for (Worker holder : task.previous) {
                offerToLeastLoaded(
                        task, byHost.computeIfAbsent(holder.host.index, index -> queue(holder.host.workers)));
            }
        }
        Queue<Worker> all = queue(workers);
        open.forEach(task -> offerToLeastLoaded(task, all));
    }

    /** Divides the tasks among the workers, and the extra tasks among the hosts by their number of workers. */
    private void setQuota(int total) {
        quota = total / workers.size();
        int remainder = total % workers.size();
        extras = remainder;
        for (Host host : hosts.values()) {
            int used = (int)
                    host.workers.stream().filter(worker -> worker.tasks > quota).count();
            host.extras = divideUp((long) remainder * host.workers.size(), workers.size()) - used;
            extras -= used;
        }
    }

    /** Makes an unassigned task active on the first candidate that has room. */
    private void offer(Task task, List<Worker> candidates) {
        for (Worker worker : candidates) {
            boolean extra = worker.tasks == quota && extras > 0 && worker.host.extras > 0;
            if (task.holders.isEmpty() && (worker.tasks < quota || extra)) {
                extras -= extra ? 1 : 0;
                worker.host.extras -= extra ? 1 : 0;
                task.giveTo(worker);
            }
        }
    }

    /** Drops the workers without room from the queue, because they never regain any. */
    private void offerToLeastLoaded(Task task, Queue<Worker> queue) {
        while (task.holders.isEmpty() && !queue.isEmpty()) {
            Worker worker = queue.remove();
            offer(task, List.of(worker));
            if (!task.holders.isEmpty()) {
                queue.add(worker);
            }
        }
    }

    private void assignStandby(List<Task> stateful, int replicas, int activeTasks) {
        int limit = divideUp(activeTasks + (long) stateful.size() * replicas, workers.size());
        for (Task task : stateful) {
            for (Worker worker : task.previous) {
                if (task.holders.size() <= replicas && worker.tasks < limit && !task.isOn(worker.host)) {
                    task.giveTo(worker);
                }
            }
        }
        List<Queue<Worker>> byHost =
                hosts.values().stream().map(host -> queue(host.workers)).toList();
        Queue<Host> byLoad =
                new PriorityQueue<>(Comparator.comparingDouble(Host::load).thenComparingInt(host -> host.index));
        byLoad.addAll(hosts.values());
        for (Task task : stateful) {
            List<Host> visited = new ArrayList<>();
            while (task.holders.size() <= replicas) {
                Host host = byLoad.remove();
                visited.add(host);
                if (!task.isOn(host)) {
                    Worker worker = byHost.get(host.index).remove();
                    task.giveTo(worker);
                    byHost.get(host.index).add(worker);
                }
            }
            byLoad.addAll(visited);
        }
    }

    private Map<String, PartitionSet> targets() {
        tasks.stream().flatMap(List::stream).forEach(task -> {
            for (int i = 0; i < task.holders.size(); i++) {
                Uuid key = i == 0 ? Tasks.active(task.subtopology) : Tasks.standby(task.subtopology);
                task.holders
                        .get(i)
                        .target
                        .computeIfAbsent(key, any -> new RangeSet.Builder())
                        .add(task.partition, task.partition + 1);
            }
        });
        Map<String, PartitionSet> targets = new HashMap<>();
        for (Worker worker : workers) {
            Map<Uuid, RangeSet> ranges = new HashMap<>();
            worker.target.forEach((key, builder) -> ranges.put(key, builder.build()));
            targets.put(worker.memberId, PartitionSet.of(ranges));
        }
        return targets;
    }

    private static Queue<Worker> queue(List<Worker> workers) {
        Queue<Worker> queue = new PriorityQueue<>(LEAST_LOADED);
        queue.addAll(workers);
        return queue;
    }

    private static int divideUp(long dividend, int divisor) {
        return (int) ((dividend + divisor - 1) / divisor);
    }
}
