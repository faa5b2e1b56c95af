package io.braid.broker.shard.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.MetadataVersion;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.ShardImage;
import io.braid.log.LogDirectory;
import io.braid.log.SharedLog;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.DurableFiles;
import io.braid.log.files.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogDirectoriesTest {
    @TempDir
    Path dir;

    private final List<LogDirectory> open = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (LogDirectory directory : open) {
            directory.close();
        }
        open.clear();
    }

    @Test
    void newShardsGoToTheDirectoryWithFewestShardsAndStayThere() throws Exception {
        LogDirectories directories = directories("a", "b");
        List<Integer> where = new ArrayList<>();
        for (int shard = 0; shard < 6; shard++) {
            where.add(directories.indexOf(shard));
        }
        assertThat(where).containsExactly(0, 1, 0, 1, 0, 1);
        close();

        LogDirectories again = directories("a", "b");
        for (int shard = 0; shard < 6; shard++) {
            assertThat(again.indexOf(shard)).isEqualTo(where.get(shard));
        }
    }

    @Test
    void shardOfAnUnusableDirectoryIsNotRecreatedElsewhere() throws Exception {
        LogDirectories directories = directories("a", "b");
        int inB = directories.indexOf(1) == 1 ? 1 : 2;
        assertThat(directories.indexOf(inB)).isEqualTo(1);
        int ids = directories.directoryIds().size();
        close();

        LogDirectories without = without("b", "a", "b");

        assertThat(without.directoryIds()).hasSize(ids);
        assertThat(without.failed(dir.resolve("b"))).isTrue();
        assertThat(without.indexOf(inB)).isEqualTo(1);
        assertThatThrownBy(() -> without.open(inB))
                .isInstanceOf(LogDirectoryOfflineException.class)
                .hasMessageContaining("/b");
        assertThat(without.indexOf(77)).as("a new shard").isZero();
    }

    @Test
    void erasuresWaitOnlyForShardsThatMayHaveFiles() throws Exception {
        LogDirectories directories = directories("a", "b");
        for (int shard = 0; shard < 3; shard++) {
            Files.createDirectories(
                    directories.paths().get(directories.indexOf(shard)).resolve("shards/" + shard));
        }
        directories.drop(2);
        assertThat(directories.hasFiles(2)).as("the question of a late copy").isFalse();
        assertThat(directories.discardAbandoned(shard -> false)).containsOnlyKeys(0, 1);
        close();

        assertThat(without("b", "a", "b").discardAbandoned(shard -> false)).containsOnlyKeys(0, 1);
    }

    @Test
    void removingADirectoryFromTheConfigurationReassignsItsShards() throws Exception {
        LogDirectories directories = directories("a", "b", "c");
        int inB = directories.indexOf(0) == 1 ? 0 : directories.indexOf(1) == 1 ? 1 : 2;
        close();

        assertThat(directories("a", "c").indexOf(inB)).isBetween(0, 1);
    }

    @Test
    void shardsOfAnUnmountedVolumeAreRecreatedOnItsMountPoint() throws Exception {
        LogDirectories directories = directories("a", "b");
        assertThat(List.of(0, 1, 2, 3)).map(directories::indexOf).containsExactly(0, 1, 0, 1);
        directories.drop(0);
        directories.drop(2);
        close();
        Files.move(dir.resolve("b"), dir.resolve("volume"));

        assertThat(List.of(1, 3)).map(directories("a", "b")::indexOf).containsExactly(1, 1);
    }

    @Test
    void unusableDirectoryWithUnknownShardsIsAnError() throws Exception {
        assertThatThrownBy(() -> without("b", "a", "b"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("remove it from log.dirs");
    }

    @Test
    void failedDirectoryReportsItsShardsOnce() throws Exception {
        LogDirectories directories = directories("a", "b");
        List<Integer> inB = new ArrayList<>();
        for (int shard = 0; shard < 6; shard++) {
            if (directories.indexOf(shard) == 1) {
                inB.add(shard);
            }
        }
        assertThat(directories.pollSpace()).isEmpty();

        Files.move(dir.resolve("b"), dir.resolve("away"));

        assertThat(directories.pollSpace()).containsExactlyElementsOf(inB);
        assertThat(directories.pollSpace()).isEmpty();
        assertThat(directories.failed(dir.resolve("b"))).isTrue();
        assertThat(directories.allFailed()).isFalse();
        assertThat(directories.indexOf(99)).as("a new shard").isZero();
        Files.move(dir.resolve("away"), dir.resolve("b"));
    }

    @Test
    void heldShardsKeepTheirFormat() throws Exception {
        LogDirectories directories = directories("a");
        var broker = new BrokerImage(
                1,
                1,
                Uuid.ZERO_UUID,
                "",
                directories.directoryIds(),
                List.of(),
                Optional.empty(),
                MetadataVersion.supported(),
                false);
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.BrokerRegistered(broker));
        records.add(new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, 2, false));
        for (int id = 0; id < 3; id++) {
            int inSync = id == 1 ? 2 : 1;
            records.add(new MetadataRecord.ShardChanged(
                    new ShardImage(id, List.of(1, 2), List.of(inSync), inSync, 0, 0, inSync)));
        }
        new HeldShards(1, directories).apply(ClusterImage.EMPTY.apply(1, records));

        Path file = dir.resolve("a/held-shards");
        String pinned = "shards=0,2\nversion=1\ncrc=33e4ce74\n";
        assertThat(Files.readString(file)).isEqualTo(pinned);
        assertThat(List.of(0, 1, 2))
                .filteredOn(new HeldShards(1, directories)::contains)
                .containsExactly(0, 2);

        Files.writeString(file, pinned.replace("0,2", "1,2"));
        assertThat(List.of(0, 1, 2))
                .filteredOn(new HeldShards(1, directories)::contains)
                .containsExactly(0, 2);
        assertThat(file).hasContent(pinned);

        Files.writeString(file, pinned.replace("0,2", "1,1"));
        Files.delete(dir.resolve("a/held-shards.copy"));
        assertThat(List.of(0, 1, 2)).noneMatch(new HeldShards(1, directories)::contains);
    }

    @Test
    void directoryOfAnEarlierReleaseHoldsItsShardsUntilTheRecordIsWritten() throws Exception {
        Files.createDirectories(dir.resolve("a/shards/1"));
        LogDirectories directories = directories("a");
        HeldShards held = new HeldShards(1, directories);
        assertThat(List.of(0, 1)).filteredOn(held::contains).containsExactly(1);

        var broker = new BrokerImage(
                1,
                1,
                Uuid.ZERO_UUID,
                "",
                directories.directoryIds(),
                List.of(),
                Optional.empty(),
                MetadataVersion.supported(),
                false);
        held.apply(ClusterImage.EMPTY.apply(1, List.of(new MetadataRecord.BrokerRegistered(broker))));

        assertThat(new HeldShards(1, directories).contains(1)).isFalse();
    }

    @Test
    void killedBrokerOfAnEarlierReleaseHoldsItsUnwrittenShardsUnlessADiskMayBeMissing() throws Exception {
        Files.createDirectories(dir.resolve("a/shards/1"));
        Files.createDirectories(dir.resolve("b/shards/2"));

        assertThat(holdsUnwrittenShard(directories("a"))).isTrue();
        close();
        assertThat(holdsUnwrittenShard(directories("b", "unmounted"))).isFalse();
    }

    private static boolean holdsUnwrittenShard(LogDirectories directories) {
        var broker = new BrokerImage(
                1,
                1,
                Uuid.ZERO_UUID,
                "",
                directories.directoryIds(),
                List.of(),
                Optional.empty(),
                MetadataVersion.supported(),
                false);
        var offline = new ShardImage(0, List.of(1, 2), List.of(), ShardImage.NO_LEADER, 1, 1, 1);
        new HeldShards(1, directories)
                .apply(ClusterImage.EMPTY.apply(
                        1,
                        List.of(
                                new MetadataRecord.BrokerRegistered(broker),
                                new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, 2, false),
                                new MetadataRecord.ShardChanged(offline))));
        return new HeldShards(1, directories).contains(0);
    }

    @Test
    void deletedLogIsMissedUntilItsLossIsAccepted() throws Exception {
        int emptied = 0;
        int deleted = 1;
        int moved = 2;
        int dropped = 3;
        int unwritten = 5;
        directories("a", "b");
        close();
        for (int id = 0; id < unwritten; id++) {
            new LogFiles(dir.resolve("a/shards/" + id)).readOrCreateTag(id, 7);
        }
        LogDirectories upgraded = directories("a", "b");
        for (int id = 0; id <= unwritten; id++) {
            open.get(0).open(id).close();
        }
        upgraded.drop(dropped);
        close();
        assertThat(dir.resolve("a/expected/0")).isEmptyFile();
        Files.delete(dir.resolve("a/clean")); // as after a power failure

        DurableFiles.deleteTree(dir.resolve("a/shards/" + emptied));
        Files.createDirectory(dir.resolve("a/shards/" + emptied));
        DurableFiles.deleteTree(dir.resolve("a/shards/" + deleted));
        Files.move(dir.resolve("a/shards/" + moved), dir.resolve("b/shards/" + moved));

        assertThat(lostLogs(-1)).containsExactly(emptied, deleted);
        assertThat(lostLogs(deleted)).containsExactly(emptied, deleted);
        assertThat(lostLogs(-1)).containsExactly(emptied);
    }

    private List<Integer> lostLogs(int accepted) throws Exception {
        LogDirectories directories = directories("a", "b");
        List<Integer> lost = new ArrayList<>();
        for (int id : directories.shardsOnDisk()) {
            try (SharedLog log = directories.open(id)) {
                if (log.lacksCommittedEntries()) {
                    lost.add(id);
                }
                if (id == accepted) {
                    log.acceptLoss();
                }
            }
        }
        close();
        return lost;
    }

    private LogDirectories directories(String... names) throws Exception {
        return without("", names);
    }

    private LogDirectories without(String failed, String... names) throws Exception {
        List<Path> paths = new ArrayList<>();
        Map<Path, LogDirectory> usable = new LinkedHashMap<>();
        for (String name : names) {
            Path path = dir.resolve(name);
            paths.add(path);
            if (!name.equals(failed)) {
                LogDirectory directory = LogDirectory.open(path, LogConfig.defaults(), LogListener.NONE);
                open.add(directory);
                usable.put(path, directory);
            }
        }
        return new LogDirectories(paths, usable);
    }
}
