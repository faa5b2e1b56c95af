package io.braid.broker;

import io.braid.broker.archive.restore.RestoreDirectories;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.start.MetaProperties;
import io.braid.broker.start.NodeStartException;
import io.braid.broker.start.StartFailure;
import io.braid.broker.tls.CertificateFiles;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checks of a node's start that change no file and bind no port. Stateless; blocks. */
public final class StartChecks {
    private static final Logger LOG = LoggerFactory.getLogger(BraidNode.class);

    /** Files and directories that only Apache Kafka creates in a log directory. */
    private static final List<String> KAFKA_FILES =
            List.of("__cluster_metadata-0", "bootstrap.checkpoint", "replication-offset-checkpoint");

    private StartChecks() {}

    /**
     * Loads the certificates and users that the configuration names, and inspects its directories. A node with this
     * configuration may be running meanwhile.
     *
     * @throws NodeStartException with the first problem
     */
    public static void run(NodeConfig config) throws NodeStartException {
        beforeStart(config);
        try (CertificateFiles files = new CertificateFiles(NodeRuntime.SYSTEM, CertificateFiles.INTERVAL)) {
            var unused = NodeSecurity.of(config, files, NodeRuntime.SYSTEM.random());
            for (Path directory : config.logDirectories()) {
                requireWritable(directory);
                MetaProperties.open(directory, config.node().nodeId());
            }
        } catch (IOException e) {
            throw new NodeStartException(StartFailure.reason(e), e);
        }
    }

    /** Logs the settings without effect, and protects Kafka's data, which an unchanged {@code log.dirs} still names. */
    static void beforeStart(NodeConfig config) throws NodeStartException {
        List<String> withoutEffect = config.values().withoutEffect();
        if (!withoutEffect.isEmpty()) {
            LOG.warn(
                    "event=keys_without_effect keys=\"{}\" see=docs/reference/configuration.md",
                    String.join(" ", withoutEffect));
        }
        for (Path directory : config.logDirectories()) {
            rejectKafkaData(NodeKeys.LOG_DIRS, directory);
        }
        rejectKafkaData(QuorumKeys.METADATA_LOG_DIR, config.quorum().directory());
        Optional<Path> restoring = RestoreDirectories.unfinished(config);
        if (restoring.isPresent()) {
            throw new NodeStartException(
                    "the restore into " + restoring.get() + " has not finished; run braid restore again to resume it");
        }
    }

    private static void rejectKafkaData(ConfigKey<?> key, Path directory) throws NodeStartException {
        if (KAFKA_FILES.stream().map(directory::resolve).anyMatch(Files::exists)) {
            throw new NodeStartException(
                    key + "=" + directory + " contains data of Apache Kafka, which Braid cannot read;"
                            + " use an empty directory, and copy the topics with braid mirror");
        }
    }

    private static void requireWritable(Path directory) throws NodeStartException {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw new NodeStartException(NodeKeys.LOG_DIRS + "=" + directory + " cannot be used: " + existing
                    + " is not a writable directory");
        }
    }
}
