package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.decimal;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;
import static io.braid.broker.config.value.ConfigType.oneOf;
import static io.braid.broker.config.value.ConfigType.text;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigTable.UnsupportedPrefix;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Kafka broker keys for components that Braid does not have. They are accepted from configuration files and from tools
 * that set them on every cluster, and DescribeConfigs shows them with Kafka's defaults.
 */
public final class KafkaKeys {

    public static final ConfigKey<List<String>> CONTROLLER_LISTENER_NAMES = ConfigKey.key(
            "controller.listener.names",
            ConfigType.setOf("a list of listener names", KafkaKeys::listenerName),
            "The first name identifies the entry of listeners that becomes controller.listener. Setting this key marks"
                    + " the configuration as written for Kafka.");
    public static final ConfigKey<String> INTER_BROKER_LISTENER_NAME = ConfigKey.key(
            "inter.broker.listener.name",
            text(),
            "The client listener whose hosts inter.broker.listener uses by default.");

    /** Tuning keys that are safe to ignore because the component that they tune does not exist. */
    static final List<ConfigKey<?>> UNUSED = Stream.of(
                    ignoredBecause(
                            "Pending requests are limited by size (see queued.max.request.bytes) and need no purging.",
                            count("queued.max.requests", "500"),
                            count("fetch.purgatory.purge.interval.requests", "1000"),
                            count("producer.purgatory.purge.interval.requests", "1000"),
                            count("delete.records.purgatory.purge.interval.requests", "1"),
                            count("share.fetch.purgatory.purge.interval.requests", "1000")),
                    ignoredBecause(
                            "Background work runs on a fixed number of dedicated threads.",
                            count("background.threads", "10").atRunTime(),
                            large("log.initial.task.delay.ms", "30000")),
                    ignoredBecause(
                            "The number of connections is limited, but not the rate at which they are accepted.",
                            count("max.connection.creation.rate", "2147483647").atRunTime()),
                    ignoredBecause(
                            "A follower has two connections to each leader, regardless of the number of partitions, and"
                                    + " the leader sends available data immediately.",
                            count("num.replica.fetchers", "1").atRunTime(),
                            count("replica.fetch.backoff.ms", "1000"),
                            count("replica.fetch.min.bytes", "1"),
                            count("replica.fetch.response.max.bytes", "10485760"),
                            count("replica.socket.timeout.ms", "30000"),
                            count("replica.socket.receive.buffer.bytes", "65536")),
                    ignoredBecause(
                            "Replication is throttled on the follower. See follower.replication.throttled.rate.",
                            large("leader.replication.throttled.rate", "9223372036854775807")
                                    .atRunTime(),
                            count("replication.quota.window.num", "11"),
                            count("replication.quota.window.size.seconds", "1")),
                    ignoredBecause(
                            "Logs are not moved between the directories of a node.",
                            large("replica.alter.log.dirs.io.max.bytes.per.second", "9223372036854775807")
                                    .atRunTime(),
                            count("alter.log.dirs.replication.quota.window.num", "11"),
                            count("alter.log.dirs.replication.quota.window.size.seconds", "1"),
                            count("num.replica.alter.log.dirs.threads", "")),
                    ignoredBecause(
                            "A failed log directory is taken offline immediately, and shards write checkpoints based on"
                                    + " size. See log.checkpoint.bytes.",
                            large("log.dir.failure.timeout.ms", "30000"),
                            large("replica.high.watermark.checkpoint.interval.ms", "5000"),
                            count("log.flush.offset.checkpoint.interval.ms", "60000"),
                            count("log.flush.start.offset.checkpoint.interval.ms", "60000")),
                    ignoredBecause(
                            "Shards already seal their segments at different times.",
                            large("log.roll.jitter.ms", "").atRunTime(),
                            count("log.roll.jitter.hours", "0")),
                    ignoredBecause(
                            "Requests between nodes have a single timeout. See controller.quorum.request.timeout.ms.",
                            count("request.timeout.ms", "30000"),
                            count("controller.socket.timeout.ms", "30000"),
                            large("socket.connection.setup.timeout.ms", "10000"),
                            large("socket.connection.setup.timeout.max.ms", "30000"),
                            count("initial.broker.registration.timeout.ms", "60000")),
                    ignoredBecause(
                            "Snapshots, triggered by the length of the metadata log, limit its size.",
                            large("metadata.log.max.record.bytes.between.snapshots", "20971520"),
                            large("metadata.log.max.snapshot.interval.ms", "3600000"),
                            count("metadata.log.segment.bytes", "1073741824"),
                            large("metadata.log.segment.ms", "604800000"),
                            large("metadata.max.retention.bytes", "104857600"),
                            large("metadata.max.retention.ms", "604800000"),
                            large("internal.metadata.delete.delay.millis", "60000"),
                            count("internal.metadata.log.segment.bytes", ""),
                            count("internal.metadata.max.batch.size.in.bytes", "8388608")),
                    ignoredBecause(
                            "The controllers use the Raft implementation of Apache Ratis. Use braid quorum to change the"
                                    + " membership.",
                            count("metadata.max.idle.interval.ms", "500"),
                            count("controller.quorum.append.linger.ms", "25"),
                            key("controller.quorum.auto.join.enable", bool(), "false"),
                            count("controller.quorum.election.backoff.max.ms", "1000"),
                            count("controller.quorum.fetch.max.bytes", "1048576"),
                            count("controller.quorum.fetch.snapshot.max.bytes", "1048576"),
                            count("controller.quorum.fetch.timeout.ms", "2000"),
                            count("controller.quorum.retry.backoff.ms", "20"),
                            large("controller.performance.always.log.threshold.ms", "2000"),
                            large("controller.performance.sample.period.ms", "60000")),
                    ignoredBecause(
                            "If a shard's topics allow unclean elections, they happen immediately.",
                            large("unclean.leader.election.interval.ms", "300000")),
                    ignoredBecause(
                            "A node that cannot start logs the reason and exits. It waits for other nodes without a time limit.",
                            large("server.max.startup.time.ms", "9223372036854775807")),
                    ignoredBecause(
                            "Braid supports only stable versions.",
                            key("unstable.api.versions.enable", bool(), "false"),
                            key("unstable.feature.versions.enable", bool(), "false")),
                    ignoredBecause(
                            "A node always transfers its leadership when it is shut down.",
                            key("controlled.shutdown.enable", bool(), "true")),
                    ignoredBecause(
                            "Listeners between nodes always start before client listeners.",
                            list("early.start.listeners", "")),
                    ignoredBecause(
                            "Metrics are served over HTTP. See admin.listener.",
                            list("metric.reporters", "").atRunTime(),
                            count("metrics.num.samples", "2"),
                            key("metrics.recording.level", text(), "INFO"),
                            large("metrics.sample.window.ms", "30000"),
                            count("kafka.metrics.polling.interval.secs", "10"),
                            list("kafka.metrics.reporters", "")),
                    ignoredBecause(
                            "Quotas are token buckets with a fixed burst: 11 s for mutations and 1 s for the others.",
                            count("quota.window.num", "11"),
                            count("quota.window.size.seconds", "1"),
                            count("controller.quota.window.num", "11"),
                            count("controller.quota.window.size.seconds", "1")),
                    ignoredBecause(
                            "Braid archives entire shards, without plugins. The remote.storage keys configure it.",
                            key("follower.fetch.last.tiered.offset.enable", bool(), "false")
                                    .atRunTime(),
                            count("remote.fetch.max.wait.ms", "500").atRunTime(),
                            large("remote.list.offsets.request.timeout.ms", "30000")
                                    .atRunTime(),
                            large("remote.log.index.file.cache.total.size.bytes", "1073741824")
                                    .atRunTime(),
                            count("remote.log.manager.copier.thread.pool.size", "10")
                                    .atRunTime(),
                            large("remote.log.manager.copy.max.bytes.per.second", "9223372036854775807")
                                    .atRunTime(),
                            count("remote.log.manager.expiration.thread.pool.size", "10")
                                    .atRunTime(),
                            large("remote.log.manager.fetch.max.bytes.per.second", "9223372036854775807")
                                    .atRunTime(),
                            count("remote.log.manager.follower.thread.pool.size", "2")
                                    .atRunTime(),
                            count("remote.log.reader.threads", "10").atRunTime(),
                            count("remote.log.reader.max.pending.tasks", "100"),
                            large("remote.log.index.file.cache.ttl.ms", "900000"),
                            count("remote.log.manager.thread.pool.size", "2"),
                            large("remote.log.manager.task.interval.ms", "30000"),
                            large("remote.log.manager.task.retry.backoff.ms", "500"),
                            large("remote.log.manager.task.retry.backoff.max.ms", "30000"),
                            key("remote.log.manager.task.retry.jitter", decimal(0, 0.5), "0.2"),
                            count("remote.log.manager.copy.quota.window.num", "11"),
                            count("remote.log.manager.copy.quota.window.size.seconds", "1"),
                            count("remote.log.manager.fetch.quota.window.num", "11"),
                            count("remote.log.manager.fetch.quota.window.size.seconds", "1"),
                            count("remote.log.metadata.custom.metadata.max.bytes", "128"),
                            key("remote.log.metadata.manager.class.name", text(), ""),
                            key("remote.log.metadata.manager.class.path", text(), ""),
                            key("remote.log.metadata.manager.impl.prefix", text(), "rlmm.config."),
                            key("remote.log.metadata.manager.listener.name", text(), ""),
                            key("remote.log.storage.manager.class.name", text(), ""),
                            key("remote.log.storage.manager.class.path", text(), ""),
                            key("remote.log.storage.manager.impl.prefix", text(), "rsm.config.")),
                    ignoredBecause(
                            "Groups are managed by the threads of the shards that store their offsets (see"
                                    + " shard.threads). Pending writes to a shard are batched.",
                            count("group.coordinator.threads", "4"),
                            count("group.coordinator.background.threads", "2"),
                            count("group.coordinator.append.linger.ms", "-1"),
                            count("group.coordinator.cached.buffer.max.bytes", "1048588")
                                    .atRunTime()),
                    ignoredBecause(
                            "The classic protocol and the consumer protocol are always both enabled.",
                            list("group.coordinator.rebalance.protocols", "classic,consumer,streams")),
                    ignoredBecause(
                            "A pattern subscription picks up new topics immediately.",
                            count("group.consumer.regex.refresh.interval.ms", "600000")),
                    ignoredBecause(
                            "An offset commit completes when the in-sync replicas have it. Clients apply their own timeout.",
                            count("offsets.commit.timeout.ms", "5000")),
                    ignoredBecause(
                            "Committed offsets are stored uncompressed in the segments of a shard, and are read like"
                                    + " other records.",
                            count("offsets.load.buffer.size", "5242880"),
                            count("offsets.topic.compression.codec", "0"),
                            count("offsets.topic.segment.bytes", "104857600")),
                    ignoredBecause(
                            "The broker checks continuously for producers that have exceeded producer.id.expiration.ms.",
                            count("producer.id.expiration.check.interval.ms", "600000")),
                    ignoredBecause(
                            "Share groups have one assignor, which is named simple.",
                            list("group.share.assignors", "simple")),
                    ignoredBecause(
                            "There is no share coordinator: a queue's state is stored in the shard that holds its records, and has the same replicas. A min.isr above 2 is rejected; set min.insync.replicas on __share_group_state instead.",
                            count("group.share.initialize.retry.interval.ms", "30000"),
                            key("group.share.persister.class.name", text(), ""),
                            count("share.coordinator.append.linger.ms", "-1"),
                            count("share.coordinator.cached.buffer.max.bytes", "1048588")
                                    .atRunTime(),
                            count("share.coordinator.cold.partition.snapshot.interval.ms", "300000"),
                            count("share.coordinator.load.buffer.size", "5242880"),
                            count("share.coordinator.snapshot.update.records.per.snapshot", "500"),
                            count("share.coordinator.state.topic.compression.codec", "0"),
                            count("share.coordinator.state.topic.min.isr", "2"),
                            count("share.coordinator.state.topic.num.partitions", "50"),
                            count("share.coordinator.state.topic.prune.interval.ms", "300000"),
                            count("share.coordinator.state.topic.replication.factor", "3"),
                            count("share.coordinator.state.topic.segment.bytes", "104857600"),
                            count("share.coordinator.threads", "1"),
                            count("share.coordinator.write.timeout.ms", "5000")),
                    ignoredBecause(
                            "These keys do not apply to Braid's transaction coordinator. A min.isr above 2 is rejected; set min.insync.replicas on __transaction_state instead.",
                            key("transaction.partition.verification.enable", bool(), "true")
                                    .atRunTime(),
                            count("transaction.state.log.min.isr", "2"),
                            count("transaction.state.log.segment.bytes", "104857600"),
                            count("transaction.state.log.load.buffer.size", "5242880"),
                            count("transaction.abort.timed.out.transaction.cleanup.interval.ms", "10000"),
                            count("add.partitions.to.txn.retry.backoff.ms", "20"),
                            count("add.partitions.to.txn.retry.backoff.max.ms", "100")),
                    ignoredBecause(
                            "Two-phase commit is not supported.",
                            key("transaction.two.phase.commit.enable", bool(), "false")))
            .flatMap(List::stream)
            .toList();

    public static final ConfigKey<String> INTER_BROKER_SECURITY = ConfigKey.key(
            "security.inter.broker.protocol",
            oneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"),
            "PLAINTEXT",
            "The default of inter.broker.listener.name. Any value other than PLAINTEXT requires"
                    + " cluster.tls.from.listeners, cluster.tls.key.file, or an inter.broker.listener on the loopback"
                    + " interface.");

    private static final String NO_CLASSES = "plugin classes are not supported";
    private static final String NO_STORAGE_PLUGINS =
            "remote storage plugins are not supported; set remote.storage.url instead";

    /** The Kafka keys that cannot be ignored, because the cluster would not behave as configured. */
    static final List<UnsupportedPrefix> UNSUPPORTED = List.of(
            new UnsupportedPrefix("ssl.engine.factory.class", NO_CLASSES),
            new UnsupportedPrefix("sasl.", "applies only to clients; nodes authenticate each other with certificates"),
            new UnsupportedPrefix("listener.name.", "cannot be set per listener"),
            new UnsupportedPrefix("principal.builder.class", NO_CLASSES),
            new UnsupportedPrefix("create.topic.policy.class.name", "topic creation policies are not supported"),
            new UnsupportedPrefix("alter.config.policy.class.name", "config policies are not supported"),
            new UnsupportedPrefix(
                    "client.quota.callback.class", "quota callbacks are not supported; set quotas with braid quotas"),
            new UnsupportedPrefix(
                    "config.providers",
                    "applies only if config.providers lists a provider in the node's configuration"),
            new UnsupportedPrefix(
                    "zookeeper.", "ZooKeeper is not supported; list the controllers in controller.quorum.voters"),
            new UnsupportedPrefix(
                    "cordoned.log.dirs",
                    "log directories cannot be cordoned; drain the broker with braid shards drain"),
            new UnsupportedPrefix("security.providers", NO_CLASSES),
            new UnsupportedPrefix("rsm.config.", NO_STORAGE_PLUGINS),
            new UnsupportedPrefix("rlmm.config.", NO_STORAGE_PLUGINS));

    private KafkaKeys() {}

    private static String listenerName(String text) {
        return new Listener(text.toUpperCase(Locale.ROOT), new HostPort("", 0)).name();
    }

    private static List<ConfigKey<?>> ignoredBecause(String reason, ConfigKey<?>... keys) {
        return Stream.of(keys).<ConfigKey<?>>map(key -> key.ignored(reason)).toList();
    }

    private static <T> ConfigKey<T> key(String name, ConfigType<T> type, String defaultText) {
        return ConfigKey.key(name, type, defaultText, "");
    }

    private static ConfigKey<?> count(String name, String defaultText) {
        return key(name, orEmpty(integer(Integer.MIN_VALUE, Integer.MAX_VALUE), defaultText), defaultText);
    }

    private static ConfigKey<?> large(String name, String defaultText) {
        return key(name, orEmpty(longInteger(Long.MIN_VALUE, Long.MAX_VALUE), defaultText), defaultText);
    }

    private static ConfigKey<List<String>> list(String name, String defaultText) {
        return key(name, ConfigType.setOf("a list", element -> element), defaultText);
    }

    /** Returns the type, extended to allow an empty value if the default is empty. */
    private static <T> ConfigType<?> orEmpty(ConfigType<T> type, String defaultText) {
        return defaultText.isEmpty()
                ? ConfigType.of(
                        type.wire(), type.allowed() + ", or empty", text -> text.isEmpty() ? "" : type.parse(text))
                : type;
    }
}
