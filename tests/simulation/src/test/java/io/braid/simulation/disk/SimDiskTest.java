package io.braid.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.disk.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SimDiskTest {
    private interface Changes {
        void apply(Path root) throws IOException;
    }

    /** Returns the contents that a file can have after a power loss, with one character for each sector. */
    private static Set<String> outcomes(Changes changes) throws IOException {
        Set<String> found = new HashSet<>();
        for (int seed = 0; seed < 200; seed++) {
            SimDisk disk = new SimDisk(new SplittableRandom(seed), change -> {});
            changes.apply(disk.mount());
            disk.losePower();
            Path file = disk.mount().resolve("file");
            found.add(Files.exists(file) ? Files.readString(file).replaceAll("(.).{511}", "$1") : "missing");
        }
        return found;
    }

    @Test
    void unsyncedWriteTearsBetweenSectors() throws IOException {
        assertThat(outcomes(root -> {
                    DurableFiles.writeAtomically(root.resolve("file"), "a".repeat(1024));
                    Files.writeString(root.resolve("file"), "b".repeat(1024), StandardOpenOption.WRITE);
                }))
                .containsOnly("aa", "ab", "ba", "bb");
    }

    @Test
    void fsyncOfAFileDoesNotCoverItsName() throws IOException {
        assertThat(outcomes(root -> DurableFiles.force(Files.writeString(root.resolve("file"), "a"))))
                .containsOnly("a", "missing");
    }

    @Test
    void unsyncedRenameIsAtomic() throws IOException {
        assertThat(outcomes(root -> {
                    DurableFiles.writeAtomically(root.resolve("file"), "old");
                    DurableFiles.force(Files.writeString(root.resolve("next"), "new"));
                    Files.move(root.resolve("next"), root.resolve("file"), StandardCopyOption.ATOMIC_MOVE);
                }))
                .containsOnly("old", "new");
    }

    @Test
    void killedProcessLeavesItsWritesButCannotAddAny() throws IOException {
        SimDisk disk = new SimDisk(new SplittableRandom(1), change -> {});
        Path file = Files.writeString(disk.mount().resolve("file"), "a");
        disk.kill();
        Path restarted = disk.mount();
        assertThatThrownBy(() -> Files.writeString(file, "b")).isInstanceOf(IOException.class);
        assertThat(Files.readString(restarted.resolve("file"))).isEqualTo("a");
    }

    @Test
    void readFaultsStrikeOnceAndLeaveTheFileIntact() throws IOException {
        SimDisk disk = new SimDisk(new SplittableRandom(1), change -> {});
        byte[] bytes = {1, 2, 3};
        Path file = Files.write(disk.mount().resolve("file"), bytes);

        disk.strikeAfterReads(1, SimDisk.ReadFault.CORRUPT);
        assertThat(Files.readAllBytes(file)).isEqualTo(bytes);
        assertThat(Files.readAllBytes(file)).hasSameSizeAs(bytes).isNotEqualTo(bytes);
        disk.strikeAfterReads(0, SimDisk.ReadFault.FAIL);
        assertThatThrownBy(() -> Files.readAllBytes(file)).isInstanceOf(IOException.class);
        assertThat(Files.readAllBytes(file)).isEqualTo(bytes);
    }

    @Test
    void slowWriteOfAProcessThatDiesMeanwhileHasNoEffect() throws IOException {
        SimDisk disk = new SimDisk(new SplittableRandom(1), change -> {});
        Path file = disk.mount().resolve("file");
        disk.useLatency(access -> disk.kill());

        assertThatThrownBy(() -> Files.writeString(file, "a")).isInstanceOf(IOException.class);
        assertThat(Files.size(disk.mount().resolve("file"))).isZero();
    }

    @Test
    void killIsReportedAfterTheUnmount() {
        SimDisk disk = new SimDisk(new SplittableRandom(1), change -> {});
        Path file = disk.mount().resolve("file");
        List<Boolean> mounted = new ArrayList<>();
        disk.onKilled(() -> mounted.add(disk.isMounted()));
        disk.strikeAfter(1, SimDisk.Fault.KILL);

        assertThatThrownBy(() -> Files.writeString(file, "a")).isInstanceOf(IOException.class);
        assertThat(mounted).containsExactly(false);
    }

    @Test
    void rangeOfACopyIsTransferredToAChannel() throws IOException {
        Path root = new SimDisk(new SplittableRandom(1), change -> {}).mount();
        Path copy = Files.copy(Files.writeString(root.resolve("file"), "abcd"), root.resolve("copy"));
        ByteArrayOutputStream sent = new ByteArrayOutputStream();

        try (FileChannel channel = FileChannel.open(copy)) {
            assertThat(channel.transferTo(1, 2, Channels.newChannel(sent))).isEqualTo(2);
        }
        assertThat(sent.toByteArray()).containsExactly('b', 'c');
    }

    @Test
    void mappingShowsLaterWrites() throws IOException {
        SimDisk disk = new SimDisk(new SplittableRandom(1), change -> {});
        disk.useMappings(true);
        Path file = Files.write(disk.mount().resolve("file"), new byte[] {1, 2});

        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, 2);
            Files.write(file, new byte[] {3}, StandardOpenOption.WRITE);
            assertThat(mapped).isEqualTo(ByteBuffer.wrap(new byte[] {3, 2}));
        }
    }
}
