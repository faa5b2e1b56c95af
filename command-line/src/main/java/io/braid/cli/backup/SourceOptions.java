package io.braid.cli.backup;

import io.braid.broker.archive.point.RestorePoints;
import io.braid.broker.archive.store.ObjectStores;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeConfigSources;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.StoreUrl;
import io.braid.cli.connection.Profiles;
import io.braid.cli.console.CliException;
import io.braid.cli.node.NodeProcess;
import io.braid.cli.node.StartArguments;
import io.braid.log.store.ObjectStore;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The options that name a store with restore points; a picocli mixin. */
final class SourceOptions {
    private static final String S3_PREFIX = "remote.storage.s3.";

    @Option(
            names = "--from",
            paramLabel = "URL",
            description =
                    "Read this object store directly: the remote.storage.url of the cluster that made the backup.")
    private String url;

    @Option(
            names = "--source-cluster",
            paramLabel = "ID",
            description = "Consider only this cluster's restore points, which avoids listing the entire store.")
    private String cluster = "";

    @Option(
            names = "--source-config",
            paramLabel = "FILE",
            description =
                    "A properties file with the remote.storage.s3 keys for --from, which replace all of the node's.")
    private Path sourceFile;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "A node's properties file, as for braid start. Its remote.storage.s3 keys also apply to --from.")
    private Path file;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Set a configuration key, overriding the file.")
    private Map<String, String> settings = new LinkedHashMap<>();

    /** Work on the store. */
    interface Work {
        void run(NodeConfig config, RestorePoints points) throws IOException;
    }

    boolean isGiven() {
        return url != null || file != null || sourceFile != null || !cluster.isEmpty() || !settings.isEmpty();
    }

    /** Opens the store and runs the work. */
    void call(Work work) {
        call(null, config -> true, work);
    }

    /**
     * Opens the store only if the work is needed for the node's configuration.
     *
     * @param data the node's data directory, or null
     */
    void call(String data, Predicate<NodeConfig> needed, Work work) {
        StoreUrl from = url();
        checkClusterId("--source-cluster", cluster);
        NodeConfig config = NodeProcess.config(new StartArguments(file, settings, data));
        if (!needed.test(config)) {
            return;
        }
        try (ObjectStore store = ObjectStores.open(withS3Keys(config, sourceFile), from)) {
            work.run(config, new RestorePoints(NodeRuntime.SYSTEM, store, cluster));
        } catch (IOException e) {
            throw CliException.failed(e instanceof FileSystemException ? e.toString() : e.getMessage(), e);
        }
    }

    /** Inherits no S3 keys if there is a file, so that the node's credentials are not used with another server. */
    static RemoteStorageSettings withS3Keys(NodeConfig config, Path file) {
        if (file == null) {
            return config.remoteStorage();
        }
        Map<String, String> keys = new LinkedHashMap<>(Profiles.read(file));
        keys.keySet().removeIf(key -> !key.startsWith(S3_PREFIX) && !key.startsWith("config.providers"));
        if (keys.keySet().stream().noneMatch(key -> key.startsWith(S3_PREFIX))) {
            throw CliException.usage(
                    file + " has no remote.storage.s3 keys; set at least " + RemoteStorageKeys.S3_REGION);
        }
        keys.put(
                RemoteStorageKeys.REQUEST_TIMEOUT_MS.name(),
                config.values().text(RemoteStorageKeys.REQUEST_TIMEOUT_MS));
        try {
            return new NodeConfigSources().settings(keys).parse().remoteStorage();
        } catch (ConfigException e) {
            throw CliException.usage(file + ": " + e.getMessage());
        }
    }

    private StoreUrl url() {
        if (url == null) {
            throw CliException.usage("specify --from with the remote.storage.url of the cluster that made the backup");
        }
        return parseUrl("--from", url);
    }

    static StoreUrl parseUrl(String option, String url) {
        try {
            return StoreUrl.parse(url);
        } catch (IllegalArgumentException e) {
            throw CliException.usage(option + " " + e.getMessage());
        }
    }

    static void checkClusterId(String option, String id) {
        if (!id.matches("[\\w-]{0,64}")) {
            throw CliException.usage(option + " " + id + " is invalid; use up to 64 letters, digits, '-' and '_'");
        }
    }
}
