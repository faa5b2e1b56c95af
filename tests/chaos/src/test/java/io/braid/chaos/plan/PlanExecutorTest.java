package io.braid.chaos.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.chaos.cluster.Links;
import io.braid.chaos.cluster.Machines;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Uses three fake nodes and a spare, which only record the operations on them. */
class PlanExecutorTest {
    @TempDir
    Path directory;

    private final List<String> done = new ArrayList<>();
    private FakeMachines machines;
    private final List<String> notes = new ArrayList<>();
    private PlanExecutor course;

    @BeforeEach
    void createNodes() {
        machines = new FakeMachines();
        course = new PlanExecutor(machines, 3, this::pass, notes::add);
    }

    /** Records the wait and the links that drop packets during it. */
    private void pass(long ms) {
        done.add("pass " + ms / 1000);
        for (int from = 0; from <= 3; from++) {
            for (int to = 0; to <= 3; to++) {
                if (machines.links().isSilent(from, to, Links.Lane.KAFKA)) {
                    done.add(from + ">" + to);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "KILL, kill 2; pass 5; launch 2",
        "STOP, stop 2; launch 2",
        "POWER, kill 2; pass 20; 0>2; 1>2; 2>0; 2>1; 2>3; 3>2; launch 2",
        "SILENT_NODE, pass 25; 0>2; 1>2; 2>0; 2>1; 2>3; 3>2",
        "SILENT_LINK, pass 25; 2>3; 3>2",
        "SILENT_ONE_WAY, pass 25; 2>1; 2>3",
        "SILENT_CLIENTS, pass 25; 0>2; 2>0",
        "SILENT_ANSWERS, pass 25; 2>0",
        "LONG_PAUSE, pause 2; pass 70; resume 2",
        "FULL_DISK, fill; pass 20; empty",
        "EMPTY_DIRECTORY, kill 2; pass 5; start empty 2",
        "REPLACE, kill 2; pass 5; replace 2 by 4"
    })
    void planInjectsAndHealsItsFault(Plan plan, String steps) throws Exception {
        assertThat(course.round(plan, 2)).isTrue();

        assertThat(String.join("; ", done)).isEqualTo(steps);
    }

    @ParameterizedTest
    @EnumSource(Plan.class)
    void roundEndsWithAllLinksRestoredAndAllMembersRunning(Plan plan) throws Exception {
        Files.createDirectories(machines.data(2));
        course.round(plan, 2);
        done.clear();

        pass(0);

        assertThat(done).containsExactly("pass 0");
        assertThat(machines.running).isEqualTo(course.members());
        assertThat(notes).isNotEmpty();
    }

    @Test
    void nodeRestartsWithTheOldCopyOfItsData() throws Exception {
        Path file = Files.createDirectories(machines.data(2)).resolve("log");
        Files.writeString(file, "old");
        machines.whenKilled = () -> Files.writeString(file, "new");

        course.round(Plan.OLD_DIRECTORY, 2);

        assertThat(done).containsExactly("pause 2", "resume 2", "pass 15", "kill 2", "launch 2");
        assertThat(file).hasContent("old");
        assertThat(directory.toFile().list()).containsExactly("node-2");
    }

    @Test
    void nodeThatRejectsAnOldDirectoryIsStartedEmpty() throws Exception {
        Files.createDirectories(machines.data(2));
        Files.writeString(machines.log(2), "started\nthis copy is old: remove it\n");
        machines.refusesItsDirectory = true;
        machines.exits = List.of("node 2 exited");

        course.round(Plan.OLD_DIRECTORY, 2);

        assertThat(done).endsWith("launch 2", "start empty 2");
        assertThat(notes).last().isEqualTo("node 2 rejected the copy: this copy is old: remove it");
    }

    @Test
    void rejectedDirectoryDoesNotHideTheExitOfAnotherNode() throws Exception {
        Files.createDirectories(machines.data(2));
        Files.writeString(machines.log(2), "this copy is old\n");
        machines.refusesItsDirectory = true;
        machines.exits = List.of("node 2 exited", "node 3 exited");

        assertThatThrownBy(() -> course.round(Plan.OLD_DIRECTORY, 2)).hasMessageContaining("node 3 exited");
    }

    @Test
    void nodesAreReplacedUntilNoSpareIsLeft() throws Exception {
        assertThat(course.round(Plan.REPLACE, 1)).isTrue();
        assertThat(course.members()).containsExactly(2, 3, 4);
        assertThat(course.next(4)).isEqualTo(2);
        assertThat(course.round(Plan.REPLACE, 2)).isFalse();
        assertThat(course.members()).containsExactly(2, 3, 4);
    }

    @Test
    void roundIsSkippedIfTheDiskCannotBeFilled() throws Exception {
        machines.canFill = false;

        assertThat(course.round(Plan.FULL_DISK, 1)).isFalse();
    }

    private interface Action {
        void run() throws IOException;
    }

    private final class FakeMachines extends Machines {
        private final Set<Integer> running = new HashSet<>(Set.of(1, 2, 3));
        private Action whenKilled = () -> {};
        private boolean refusesItsDirectory;
        List<String> exits = List.of();
        private boolean canFill = true;

        FakeMachines() {
            super(LocalCluster.ofCommand(Path.of(""), new Ports(0), List.of("unused"), ""), 0);
        }

        @Override
        public int size() {
            return 4;
        }

        @Override
        public void stop(int node) {
            done.add("stop " + node);
            running.remove(node);
        }

        @Override
        public void launch(int node) {
            done.add("launch " + node);
            if (!refusesItsDirectory) {
                running.add(node);
            }
        }

        @Override
        public boolean awaitReady(int node, Duration timeout) {
            return runs(node);
        }

        @Override
        public void kill(int node) {
            done.add("kill " + node);
            running.remove(node);
            try {
                whenKilled.run();
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void pause(int node) {
            done.add("pause " + node);
        }

        @Override
        public void resume(int node) {
            done.add("resume " + node);
        }

        @Override
        public boolean runs(int node) {
            return running.contains(node);
        }

        @Override
        public Path data(int node) {
            return directory.resolve("node-" + node);
        }

        @Override
        public Path log(int node) {
            return directory.resolve("node-" + node + ".log");
        }

        @Override
        public List<String> unexpectedExits() {
            return exits;
        }

        @Override
        public String fillDisk() {
            if (canFill) {
                done.add("fill");
            }
            return canFill ? "filled" : "";
        }

        @Override
        public void emptyDisk() {
            done.add("empty");
        }

        @Override
        public void startEmpty(int node) {
            done.add("start empty " + node);
            running.add(node);
        }

        @Override
        public void replace(int removed, int successor) {
            done.add("replace " + removed + " by " + successor);
            running.add(successor);
        }

        @Override
        public void close() {}
    }
}
