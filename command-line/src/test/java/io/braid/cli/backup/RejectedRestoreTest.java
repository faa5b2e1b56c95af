package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.failure;
import static io.braid.cli.backup.BackupSupport.objects;
import static io.braid.cli.backup.BackupSupport.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.log.store.InterceptingStore;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreOperation;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the hold of a restore that the controller rejects. */
@Timeout(180)
class RejectedRestoreTest {
    private final AtomicBoolean deletionsFail = new AtomicBoolean();

    @Test
    void holdThatCannotBeReleasedEndsWithinAMinute(@TempDir Path dir) throws Exception {
        Path store = Files.createDirectory(dir.resolve("store"));
        try (TestNode node =
                TestNode.start(NodeRuntime.SYSTEM, this::faulty, dir.resolve("data"), BackupSupport.settings(store))) {
            try (var producer = node.producer()) {
                producer.send(record("orders", 0, "first")).get();
            }
            String point = BackupSupport.create(node);
            braid(node, "topics delete orders");
            for (Path pack : objects(store, point + "/shard-")) {
                Files.delete(pack);
            }
            failure("topics restore orders --bootstrap " + node.bootstrap()); // keeps running, without its records
            deletionsFail.set(true);

            failure("topics restore orders --replace --bootstrap " + node.bootstrap());

            List<Instant> ends = objects(store, "hold.restore-").stream()
                    .map(hold ->
                            Instant.ofEpochMilli(Long.parseLong(hold.toString().replaceAll(".*\\.", ""))))
                    .sorted()
                    .toList();
            assertThat(ends).hasSizeGreaterThan(1);
            assertThat(ends.get(0)).isBefore(Instant.now().plus(Duration.ofMinutes(1)));
            assertThat(ends.get(ends.size() - 1)).isAfter(Instant.now().plus(Duration.ofDays(6)));
        }
    }

    private ObjectStore faulty(ObjectStore store) {
        return new InterceptingStore(store) {
            @Override
            protected void intercept(StoreOperation operation, InterceptingStore.Request request)
                    throws StoreException {
                if (operation == StoreOperation.DELETE && deletionsFail.get()) {
                    throw new StoreException(StoreException.Kind.UNAVAILABLE, "the store is down");
                }
                request.send();
            }
        };
    }
}
