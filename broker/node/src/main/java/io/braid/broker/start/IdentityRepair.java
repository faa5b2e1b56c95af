package io.braid.broker.start;

import io.braid.log.disk.CopiedProperties;
import io.braid.log.files.DirectoryState;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.QuorumController;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the files that identify a running node, so that a file and its copy do not both decay before the next start.
 * Create it after the start, which is the only other writer. Thread-safe.
 */
public final class IdentityRepair implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityRepair.class);
    private static final long INTERVAL_MS = 5000;

    private final List<Path> files = new ArrayList<>();
    private final ScheduledExecutorService thread;

    public IdentityRepair(NodeRuntime runtime, Collection<Path> logDirectories, Path controllerDirectory) {
        for (Path directory : logDirectories) {
            files.add(directory.resolve(MetaProperties.FILE_NAME));
            files.add(directory.resolve(DirectoryState.PROPERTIES_FILE));
        }
        QuorumController.IDENTITY_FILES.forEach(name -> files.add(controllerDirectory.resolve(name)));
        thread = runtime.scheduler("braid-identity-repair");
        var unused = thread.scheduleWithFixedDelay(this::repair, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void repair() {
        for (Path file : files) {
            try {
                if (Files.exists(file)) {
                    CopiedProperties.read(file).ifPresent(read -> CopiedProperties.repair(file, read));
                }
            } catch (IOException e) {
                LOG.debug("event=identity_not_read file={}", file, e); // The logs report a failed disk.
            }
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
