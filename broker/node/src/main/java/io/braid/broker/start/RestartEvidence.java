package io.braid.broker.start;

import io.braid.log.LogDirectory;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Combines the evidence of a broker's usable log directories for its registration. The broker stays in its ISRs if
 * either value matches its previous registration. Owned by the thread that starts the node.
 */
public record RestartEvidence(List<LogDirectory> directories, List<MetaProperties> metas) {
    private static final Logger LOG = LoggerFactory.getLogger(RestartEvidence.class);

    /** Returns an id that changes unless every log can be verified against its end in the previous process. */
    public String witnessId() {
        return directories.stream()
                .map(directory -> directory.witness().id())
                .sorted()
                .collect(Collectors.joining(","));
    }

    /**
     * Returns the broker epoch in which all directories were closed cleanly, or -1. A new directory has no epoch. A
     * directory with an older epoch was unusable meanwhile, or comes from a snapshot.
     */
    public long cleanShutdownEpoch() {
        List<Long> epochs = metas.stream()
                .map(MetaProperties::brokerEpoch)
                .filter(epoch -> epoch >= 0)
                .distinct()
                .toList();
        boolean clean =
                directories.stream().allMatch(directory -> directory.witness().stoppedCleanly());
        return clean && epochs.size() == 1 ? epochs.get(0) : -1;
    }

    /** Logs the directories that cannot be verified now, or after a crash. */
    public void report() {
        for (LogDirectory directory : directories) {
            if (directory.witness().isUnverified()) {
                LOG.warn(
                        "event=log_directory_unverified directory={} reason=\"no clean shutdown and no witness in"
                                + " /dev/shm; the broker leaves its ISRs until it has caught up\"",
                        directory.path());
            }
            directory
                    .witness()
                    .failure()
                    .ifPresent(cause -> LOG.info(
                            "event=log_witness_unavailable directory={} reason=\"{}; after a crash, the broker leaves its"
                                    + " ISRs until it has caught up\"",
                            directory.path(),
                            cause.getMessage()));
        }
    }

    /** Call once every {@link MetaProperties} has the new broker epoch. */
    public void onRegistered() throws IOException {
        for (LogDirectory directory : directories) {
            directory.witness().onRegistered();
        }
    }
}
