package io.braid.broker.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.value.StoreUrl;
import io.braid.log.store.ObjectStore;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends StoreContract {
    @TempDir
    Path temp;

    private Path root;

    @Override
    ObjectStore openEmpty() throws Exception {
        root = Files.createDirectory(temp.resolve("the store"));
        return ObjectStores.open(
                NodeConfig.parse(Map.of("remote.storage.url", root.toUri().toString()))
                        .remoteStorage());
    }

    @Test
    void otherUsersCannotReadObjects() throws IOException {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));

        store.put("a/b", SMALL);

        assertThat(Files.getPosixFilePermissions(root.resolve("a/b")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void unmountedRootIsNeitherEmptyNorRecreated() throws IOException {
        store.put("a/b", SMALL);
        Files.move(root, temp.resolve("unmounted"));

        assertMisconfigured(store, root + " does not exist");
        assertThat(root).doesNotExist();

        Files.move(temp.resolve("unmounted"), root);
        assertThat(keys("")).containsExactly("a/b");
    }

    @Test
    void abandonedUploadsAndEmptyDirectoriesAreRemoved() throws IOException {
        Path uploads = Files.createDirectory(root.resolve(".uploads"));
        Path abandoned = Files.setLastModifiedTime(Files.createFile(uploads.resolve("old")), FileTime.fromMillis(0));
        Path ofAnotherNode = Files.createFile(uploads.resolve("new"));

        store.put("a/b/c", SMALL);
        store.delete(List.of("a/b/c"));

        assertThat(abandoned).doesNotExist();
        assertThat(ofAnotherNode).exists();
        assertThat(root.resolve("a")).doesNotExist();
        assertThat(keys("")).isEmpty();
    }

    @Test
    void fileIsCopied() throws IOException {
        Path file = Files.write(temp.resolve("source"), BYTES);

        store.put("a", content(BYTES.length, () -> new FileInputStream(file.toFile())));

        assertThat(root.resolve("a")).hasBinaryContent(BYTES);
    }

    @Test
    void benchmarkDelayAppliesToRequests() throws Exception {
        store = ObjectStores.open(
                NodeConfig.parse(Map.of("remote.storage.testing.delay.ms", "50"))
                        .remoteStorage(),
                new StoreUrl.Directory(root));
        long start = System.nanoTime();

        assertThat(keys("")).isEmpty();
        assertThat(System.nanoTime() - start).isGreaterThan(49_000_000);
    }
}
