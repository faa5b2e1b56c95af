package io.braid.broker.archive.restore;

import io.braid.broker.archive.point.Parallel;
import io.braid.broker.archive.point.ShardBackup;
import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.remote.ObjectFormat;
import io.braid.log.remote.ShardKeys;
import io.braid.log.remote.StoredObject;
import io.braid.log.store.DirectoryStore;
import io.braid.log.store.ObjectStore;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.apache.kafka.common.utils.Utils;

/**
 * Copies archived objects to the new cluster's prefix. Each is verified on the local disk before it is uploaded, so an
 * object that exists there is complete, whether an earlier run or another node copied it.
 *
 * @param scratch a directory for the objects in transit
 * @param progress receives the size of each finished object, on any thread
 */
record ArchiveCopy(ObjectStore source, ObjectStore target, RestorePlan plan, Path scratch, LongConsumer progress) {
    private static final int THREADS = 4;
    private static final int RANGE_BYTES = 8 << 20;

    void copy(ShardBackup shard) throws IOException {
        Catalog catalog = shard.loadCatalog(source, plan.point()).orElse(null);
        if (catalog == null) {
            return;
        }
        ShardKeys from = new ShardKeys(plan.point().clusterId(), shard.shardId());
        ShardKeys to = new ShardKeys(plan.clusterId(), shard.shardId());
        Map<String, Long> sizes = new HashMap<>();
        target.list(to.prefix(), object -> sizes.put(object.key(), object.size()));
        Files.createDirectories(scratch);
        try {
            Parallel.forEach(
                    THREADS,
                    catalog.entries().stream().map(CatalogEntry::object).toList(),
                    object -> {
                        String key = to.segment(object.name());
                        if (sizes.getOrDefault(key, -1L) != object.sizeBytes()) {
                            copy(object, from.segment(object.name()), key);
                        }
                        progress.accept(object.sizeBytes());
                    });
        } finally {
            Utils.delete(scratch.toFile());
        }
        catalog.save(target, to);
    }

    private void copy(StoredObject object, String fromKey, String toKey) throws IOException {
        Path file = scratch.resolve(fromKey);
        Files.createDirectories(file.getParent());
        ByteBuffer range = ByteBuffer.allocate((int) Math.min(RANGE_BYTES, object.sizeBytes()));
        try (OutputStream out = Files.newOutputStream(file)) {
            for (long at = 0; at < object.sizeBytes(); at += range.limit()) {
                source.read(fromKey, at, range.clear().limit((int) Math.min(RANGE_BYTES, object.sizeBytes() - at)));
                out.write(range.array(), 0, range.limit());
            }
        }
        ObjectFormat.verify(new DirectoryStore(scratch), fromKey, object);
        target.put(toKey, new FileContent(file, object.sizeBytes()));
        Files.delete(file);
    }

    private record FileContent(Path file, long size) implements ObjectStore.Content {
        @Override
        public InputStream open() throws IOException {
            return new FileInputStream(file.toFile());
        }
    }
}
