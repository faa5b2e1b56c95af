package io.braid.broker.queue.core;

import static io.braid.broker.share.Acknowledgement.Type.ACCEPT;
import static io.braid.broker.share.Acknowledgement.Type.REJECT;
import static io.braid.broker.share.Acknowledgement.Type.RELEASE;
import static io.braid.broker.share.Acknowledgement.Type.RENEW;
import static io.braid.broker.share.Acknowledgement.Type.RETURN;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.queue.core.QueueFixture.Job;
import io.braid.broker.queue.core.QueueFixture.Worker;
import io.braid.broker.share.Acknowledgement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random workers, failovers, moves, snapshots and redrives, with backlogs that overflow every cache, checked against the guarantees. */
@Tag("integration")
class QueueModelTest {
    private final Map<Long, Worker> held = new LinkedHashMap<>();
    private final Set<Long> finished = new HashSet<>();
    private final List<Long> rejected = new ArrayList<>();
    private final Set<Long> redriven = new HashSet<>();
    private final Map<Long, ArrayDeque<Long>> byKey = new HashMap<>();
    private final Set<Long> busyKeys = new HashSet<>();
    private Random random;
    private QueueFixture queue;
    private int redrivenUpTo;
    private boolean view;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("queue.seeds", 32));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyRecordFinishesOnceInOrderAndNotEarly(int seed) {
        random = new Random(seed * 7919L);
        view = (seed & 1) != 0;
        boolean delays = (seed & 2) != 0;
        queue = new QueueFixture(view, (seed & 4) != 0 ? 1 << 20 : 1 << 28);
        queue.ordering = (seed & 8) != 0 ? QueueOrdering.KEY : QueueOrdering.NONE;
        queue.attempts = 10_000;
        queue.deadLetterTopic = true;
        queue.maxLetters = seed % 3 == 0 ? 7 : Integer.MAX_VALUE;
        queue.backoff = new QueueSettings.Backoff(random.nextInt(2) * 100L, 5000, 2, 0.2);
        int keys = (seed & 16) != 0 ? 5 : 20_000;
        List<Worker> workers = List.of(queue.new Worker("a"), queue.new Worker("b"), queue.new Worker("c"));

        for (int step = 0; step < 600; step++) {
            if (random.nextInt(20) == 0) {
                produce(random.nextInt(8) == 0 ? 3000 : 30, keys, delays);
            }
            act(workers.get(random.nextInt(workers.size())), (seed & 4) == 0);
        }
        workers.forEach(this::leave);
        queue.sendResult = Errors.NONE;
        for (int round = 0; round < 40; round++) {
            queue.advance(5000);
            while (receive(workers.get(0), queue.new Worker("a").fetch(500))) {
                acknowledge(workers.get(0), ACCEPT, 1);
            }
        }

        assertThat(queue.lost).isZero();
        assertThat(finished.size()).isEqualTo(queue.log.size());
        assertThat(queue.deadLetters.stream().sorted().toList())
                .isEqualTo(rejected.stream().sorted().toList());
        queue.failOver();
        assertThat(workers.get(0).drain()).isEmpty();
        assertThat(queue.status().backlog()).isZero();
        assertThat(queue.status().startOffset()).isEqualTo(queue.log.size());
    }

    private void produce(int count, int keys, boolean delays) {
        queue.produce(count, i -> {
            long offset = queue.log.size();
            long key = random.nextInt(4) == 0 ? random.nextInt(2) : random.nextInt(keys);
            long dueMs = delays && random.nextInt(3) == 0 ? queue.nowMs - 5000 + 500L * random.nextInt(160) : 0;
            if (dueMs > 0 && random.nextInt(50) == 0) {
                dueMs = random.nextBoolean() ? ScanResult.MALFORMED : -dueMs;
                finished.add(offset);
                rejected.add(offset);
            } else {
                byKey.computeIfAbsent(key, any -> new ArrayDeque<>()).add(offset);
            }
            return new Job(key, view ? 1 + Long.numberOfTrailingZeros(key) : 0, dueMs);
        });
    }

    private void act(Worker worker, boolean redrives) {
        int dice = random.nextInt(100);
        if (dice < 25) {
            receive(worker, QueueFixture.offsets(worker.tryFetch(1 + random.nextInt(100))));
        } else if (dice < 55) {
            for (int i = random.nextInt(6); i >= 0 && !queue.io.isEmpty(); i--) {
                queue.io.remove().run();
            }
        } else if (dice < 72) {
            acknowledge(worker, ACCEPT, 0.8);
        } else if (dice < 84) {
            acknowledge(worker, List.of(RELEASE, REJECT, RETURN).get(dice % 3), 0.3);
        } else if (dice < 92) {
            held.forEach((offset, holder) -> holder.acknowledge(RENEW, List.of(offset)));
            queue.advance(random.nextInt(3000));
        } else if (dice < 95) {
            queue.sendResult = List.of(Errors.NONE, Errors.REQUEST_TIMED_OUT, Errors.NOT_LEADER_OR_FOLLOWER)
                    .get(dice % 3);
        } else if (dice < 96) {
            leave(worker);
        } else if (dice < 97) {
            queue.snapshot(random.nextInt(queue.stateLog.size() + 1));
        } else if (dice < 99) {
            if (view || dice == 97) {
                queue.failOver();
            } else {
                move();
            }
            held.clear();
            busyKeys.clear();
        } else if (redrives) {
            List<Long> again = queue.deadLetters.subList(redrivenUpTo, redrivenUpTo + (int) queue.redrive());
            redrivenUpTo += again.size();
            again.forEach(finished::remove);
            redriven.addAll(again);
        }
    }

    private void move() {
        byte[] state = queue.suspend();
        if (random.nextInt(4) == 0) {
            queue.cancelMove();
            return;
        }
        assertThat(queue.arrive(state)).isEqualTo(ApiError.NONE);
        if (random.nextBoolean()) {
            queue.snapshot(queue.stateLog.size());
            queue.failOver();
        }
        queue.completeMove();
    }

    private boolean receive(Worker worker, List<Long> offsets) {
        long previous = -1;
        for (long offset : offsets) {
            Job job = queue.log.get((int) offset);
            check(offset > previous, "does not ascend", offset);
            check(!finished.contains(offset), "was finished", offset);
            check(held.put(offset, worker) == null, "is locked", offset);
            check(Math.abs(job.dueMs()) <= queue.nowMs, "is early", offset);
            if (queue.ordering == QueueOrdering.KEY && job.key() != 0) {
                check(busyKeys.add(job.key()), "has a key that is in flight", offset);
                check(
                        redriven.contains(offset) || byKey.get(job.key()).element() == offset,
                        "overtakes its key",
                        offset);
            }
            previous = offset;
        }
        return !offsets.isEmpty();
    }

    private static void check(boolean condition, String otherwise, long offset) {
        if (!condition) {
            throw new AssertionError("the delivered offset " + offset + " " + otherwise);
        }
    }

    private List<Long> unlock(Worker worker, double fraction) {
        List<Long> offsets = held.keySet().stream()
                .filter(offset -> held.get(offset) == worker && random.nextDouble() < fraction)
                .sorted()
                .toList();
        for (long offset : offsets) {
            held.remove(offset);
            busyKeys.remove(queue.log.get((int) offset).key());
        }
        return offsets;
    }

    private void leave(Worker worker) {
        unlock(worker, 1);
        queue.run(core -> core.leave(worker.name, worker, true));
    }

    private void acknowledge(Worker worker, Acknowledgement.Type type, double fraction) {
        List<Long> offsets = unlock(worker, fraction);
        if (offsets.isEmpty()) {
            return;
        }
        check(worker.acknowledge(type, offsets) == Errors.NONE, "cannot be acknowledged", offsets.get(0));
        if (type == ACCEPT || type == REJECT) {
            finished.addAll(offsets);
            offsets.stream()
                    .filter(offset -> !redriven.contains(offset))
                    .forEach(offset ->
                            byKey.get(queue.log.get(offset.intValue()).key()).poll());
        }
        if (type == REJECT) {
            rejected.addAll(offsets);
        }
    }
}
