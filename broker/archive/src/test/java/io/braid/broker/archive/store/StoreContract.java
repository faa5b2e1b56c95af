package io.braid.broker.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.log.store.ObjectKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.ObjectStore.Content;
import io.braid.log.store.ObjectStore.Listed;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreException.Kind;
import io.braid.log.store.TransferBuffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The behavior that all object stores share. */
abstract class StoreContract {
    static final byte[] BYTES = random(700_001);
    static final Content SMALL = Content.of(new byte[] {1, 2, 3});

    ObjectStore store;

    abstract ObjectStore openEmpty() throws Exception;

    @BeforeEach
    void open() throws Exception {
        store = openEmpty();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void objectsAreReadBackAndReplaced() throws IOException {
        for (byte[] bytes : List.of(BYTES, new byte[0], random(5))) {
            store.put("a/b c+d=%20", Content.of(bytes));
            assertThat(store.get("a/b c+d=%20", bytes.length)).isEqualTo(bytes);
        }
        assertThat(keys("")).containsExactly("a/b c+d=%20");
    }

    @Test
    void rangeFillsOnlyTheRemainingSpace() throws IOException {
        store.put("a", Content.of(BYTES));
        for (ByteBuffer target : List.of(ByteBuffer.allocate(600_020), ByteBuffer.allocateDirect(600_020))) {
            store.read("a", 100_001, target.position(10).limit(600_010));

            assertThat(target.position()).isEqualTo(600_010);
            assertThat(target.clear()).isEqualTo(ByteBuffer.allocate(600_020).put(10, BYTES, 100_001, 600_000));
        }
    }

    @Test
    void alignedRangesOfALargeObjectAreExact() throws IOException {
        byte[] bytes = random(3_000_001);
        int from = 1 << 20;
        store.put("a", Content.of(bytes));
        try (TransferBuffer buffer = TransferBuffer.acquire()) {
            ByteBuffer target = buffer.bytes().limit(bytes.length - from);
            store.read("a", from, target);

            assertThat(target.flip()).isEqualTo(ByteBuffer.wrap(bytes).position(from));
            failure(Kind.DAMAGED, () -> store.read("a", from, buffer.bytes()));
        }
    }

    @Test
    void missingAndDamagedObjectsAreDistinguished() throws IOException {
        store.put("a", SMALL);

        failure(Kind.MISSING, () -> store.get("b", 3));
        failure(Kind.MISSING, () -> store.read("b/c", 0, ByteBuffer.allocate(1)));
        failure(Kind.DAMAGED, () -> store.get("a", 2));
        failure(Kind.DAMAGED, () -> store.read("a", 1, ByteBuffer.allocate(3)));
        failure(Kind.DAMAGED, () -> store.read("a", 9, ByteBuffer.allocate(1)));
    }

    @Test
    void contentOfTheWrongSizeLeavesTheOldObject() throws IOException {
        store.put("a", SMALL);

        for (int size : new int[] {9, 11}) {
            failure(
                    Kind.UNAVAILABLE,
                    () -> store.put("a", content(size, () -> new ByteArrayInputStream(new byte[10]))));
        }
        assertThat(store.get("a", 99)).containsExactly(1, 2, 3);
    }

    @Test
    void listingMatchesAnyPrefixAndReflectsDeletions() throws IOException {
        for (String key : List.of("a/b/1", "a/b/2", "a/bc", "a-b", "b")) {
            store.put(key, SMALL);
        }
        List<Listed> listed = new ArrayList<>();
        store.list("b", listed::add);

        assertThat(listed).extracting(Listed::size).containsExactly(3L);
        assertThat(listed.get(0).modifiedMs() - System.currentTimeMillis()).isBetween(-120_000L, 2_000L);
        assertThat(keys("a/b")).containsExactly("a/b/1", "a/b/2", "a/bc");
        assertThat(keys("a/b/")).containsExactly("a/b/1", "a/b/2");
        assertThat(keys("c/d")).isEmpty();

        store.delete(List.of());
        store.delete(List.of("a/b/1", "a/b/2", "never/stored", "b"));
        assertThat(keys("")).containsExactly("a-b", "a/bc");
    }

    @Test
    void keysCannotLeaveTheStore() {
        for (String key : List.of("../a", "a/../../b", "a//b", ".uploads/a", "a\\b")) {
            operations(store, key).forEach(operation -> assertThrows(IllegalArgumentException.class, operation, key));
        }
        assertThat(List.of("", "/a", "a/")).noneMatch(ObjectKeys::isValid);
    }

    @Test
    void concurrentWritesAndDeletionsShareAPrefix() throws Exception {
        inParallel(4, 24, i -> {
            store.put("a/b/" + i, Content.of(random(i)));
            assertThat(store.get("a/b/" + i, i)).isEqualTo(random(i));
            store.delete(List.of("a/b/" + i));
        });
        assertThat(keys("")).isEmpty();
    }

    List<String> keys(String prefix) throws StoreException {
        List<String> keys = new ArrayList<>();
        store.list(prefix, object -> keys.add(object.key()));
        return keys.stream().sorted().toList();
    }

    /** Returns the message of the expected failure. */
    static String failure(Kind kind, Executable operation) {
        StoreException e = assertThrows(StoreException.class, operation);
        assertThat(e.kind()).as(e.getMessage()).isEqualTo(kind);
        return e.getMessage();
    }

    /** Checks that every operation fails with the same message. */
    static void assertMisconfigured(ObjectStore store, String message) {
        assertThat(operations(store, "a/b").stream()
                        .map(operation -> failure(Kind.MISCONFIGURED, operation))
                        .distinct())
                .singleElement()
                .asString()
                .contains(message);
    }

    static List<Executable> operations(ObjectStore store, String key) {
        return List.of(
                () -> store.put(key, SMALL),
                () -> store.get(key, 3),
                () -> store.read(key, 0, ByteBuffer.allocate(3)),
                () -> store.list(key, object -> {}),
                () -> store.delete(List.of(key)));
    }

    /** Opens an S3 store with static keys and a region, so that the SDK contacts nothing but the endpoint. */
    static ObjectStore openS3(String endpoint, String url, Map<String, String> overrides) throws Exception {
        Map<String, String> direct = new HashMap<>(overrides);
        direct.putIfAbsent("remote.storage.s3.proxy", "none");
        return ObjectStores.open(s3Settings(endpoint, url, direct));
    }

    static RemoteStorageSettings s3Settings(String endpoint, String url, Map<String, String> overrides)
            throws Exception {
        System.setProperty("aws.disableEc2Metadata", "true");
        Map<String, String> settings = new HashMap<>(Map.of(
                "remote.storage.url", url,
                "remote.storage.s3.endpoint", endpoint,
                "remote.storage.s3.region", "us-east-1",
                "remote.storage.s3.access.key", "braid",
                "remote.storage.s3.secret.key", "braid-secret"));
        settings.putAll(overrides);
        return NodeConfig.parse(settings).remoteStorage();
    }

    interface Opener {
        InputStream open() throws IOException;
    }

    static Content content(long size, Opener opener) {
        return new Content() {
            @Override
            public long size() {
                return size;
            }

            @Override
            public InputStream open() throws IOException {
                return opener.open();
            }
        };
    }

    interface Task {
        void run(int index) throws IOException;
    }

    static void inParallel(int threads, int count, Task task) throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<Callable<Integer>> calls = IntStream.range(0, count)
                    .<Callable<Integer>>mapToObj(i -> () -> {
                        task.run(i);
                        return i;
                    })
                    .toList();
            for (Future<Integer> result : pool.invokeAll(calls)) {
                result.get();
            }
        } finally {
            pool.shutdown();
        }
    }

    static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
