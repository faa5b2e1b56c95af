package io.braid.log.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.DurableFiles;
import io.braid.log.files.DirectoryState;
import io.braid.log.files.LogFiles;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A queue's directory can be removed at any point while its next file is being preallocated. */
class QueueRemovalTest {
    @Test
    void concurrentPreallocationLeavesTheLogDirectoryWritable(@TempDir Path path) throws Exception {
        DirectoryState directory = new DirectoryState(
                path, LogConfig.defaults(), LogListener.NONE, NodeRuntime.SYSTEM, new NativeDriver());
        for (int i = 0; i < 300; i++) {
            Path queue = Files.createDirectory(path.resolve("queue-" + i));
            Thread creator = new Thread(new SegmentPreallocator(directory)
                    .create(new SegmentPreallocator.NextFile(queue, 1 << 20, 1 << 16), 0));
            creator.start();
            while (i % 2 == 0 && creator.isAlive() && DurableFiles.list(queue).isEmpty()) {
                Thread.onSpinWait();
            }

            new LogFiles(path).removeQueueIfUnused(queue);
            creator.join();

            assertThat(queue).doesNotExist();
            assertThat(directory.writable()).isTrue();
        }
    }
}
