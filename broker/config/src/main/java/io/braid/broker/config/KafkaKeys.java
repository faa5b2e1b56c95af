package io.braid.broker.config;

import static io.braid.broker.config.ConfigType.bool;
import static io.braid.broker.config.ConfigType.decimal;
import static io.braid.broker.config.ConfigType.integer;
import static io.braid.broker.config.ConfigType.oneOf;
import static io.braid.broker.config.ConfigType.require;
import static io.braid.broker.config.ConfigType.text;
import static io.braid.broker.config.ConfigType.whole;

import io.braid.broker.config.ConfigType.Wire;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keys of Kafka's brokers for parts that a node does not have. They are taken, in a node's file and from tools that set them
 * on every cluster, and described with Kafka's defaults to those who look for them.
 */
final class KafkaKeys {

    static final ConfigKey<List<String>> CONTROLLER_LISTENER_NAMES = list("controller.listener.names", "");

    /** Keys that tune something: without it, there is nothing to tune. */
    static final List<ConfigKey<?>> UNUSED = Stream.of(
                    because(
                            "Requests that wait are bounded by their bytes, see queued.max.request.bytes, and need no sweeping.",
                            count("queued.max.requests", "500"),
                            count("fetch.purgatory.purge.interval.requests", "1000"),
                            count("producer.purgatory.purge.interval.requests", "1000"),
                            count("delete.records.purgatory.purge.interval.requests", "1"),
                            count("share.fetch.purgatory.purge.interval.requests", "1000")),
                    because(
                            "Work in the background has a few threads of its own, whose number is fixed.",
                            count("background.threads", "10").atRunTime(),
                            large("log.initial.task.delay.ms", "30000")),
                    because(
                            "Connections are accepted as fast as they come; how many there may be is limited.",
                            count("max.connection.creation.rate", "2147483647").atRunTime()),
                    because(
                            "A follower has two connections to a leader, however many partitions it follows, and is sent"
                                    + " what there is at once.",
                            count("num.replica.fetchers", "1").atRunTime(),
                            count("replica.fetch.backoff.ms", "1000"),
                            count("replica.fetch.min.bytes", "1"),
                            count("replica.fetch.response.max.bytes", "10485760"),
                            count("replica.socket.timeout.ms", "30000"),
                            count("replica.socket.receive.buffer.bytes", "65536")),
                    because(
                            "Followers limit what they copy: see follower.replication.throttled.rate.",
                            large("leader.replication.throttled.rate", "9223372036854775807")
                                    .atRunTime(),
                            count("replication.quota.window.num", "11"),
                            count("replication.quota.window.size.seconds", "1")),
                    because(
                            "Logs do not move between the directories of a node.",
                            large("replica.alter.log.dirs.io.max.bytes.per.second", "9223372036854775807")
                                    .atRunTime(),
                            count("alter.log.dirs.replication.quota.window.num", "11"),
                            count("alter.log.dirs.replication.quota.window.size.seconds", "1"),
                            count("num.replica.alter.log.dirs.threads", "")),
                    because(
                            "A directory that fails is given up at once, and shards write checkpoints by their bytes: see"
                                    + " log.checkpoint.bytes.",
                            large("log.dir.failure.timeout.ms", "30000"),
                            large("replica.high.watermark.checkpoint.interval.ms", "5000"),
                            count("log.flush.offset.checkpoint.interval.ms", "60000"),
                            count("log.flush.start.offset.checkpoint.interval.ms", "60000")),
                    because(
                            "The segments of shards are sealed one by one as it is, and forced as log.flush.interval.ms says.",
                            large("log.roll.jitter.ms", "").atRunTime(),
                            count("log.roll.jitter.hours", "0"),
                            large("log.flush.scheduler.interval.ms", "9223372036854775807")),
                    because(
                            "Nodes have one limit for requests among them: see controller.quorum.request.timeout.ms.",
                            count("request.timeout.ms", "30000"),
                            count("controller.socket.timeout.ms", "30000"),
                            large("socket.connection.setup.timeout.ms", "10000"),
                            large("socket.connection.setup.timeout.max.ms", "30000"),
                            count("initial.broker.registration.timeout.ms", "60000")),
                    because(
                            "The metadata log is kept short by snapshots that are taken by its length.",
                            large("metadata.log.max.record.bytes.between.snapshots", "20971520"),
                            large("metadata.log.max.snapshot.interval.ms", "3600000"),
                            count("metadata.log.segment.bytes", "1073741824"),
                            large("metadata.log.segment.ms", "604800000"),
                            large("metadata.max.retention.bytes", "104857600"),
                            large("metadata.max.retention.ms", "604800000"),
                            large("internal.metadata.delete.delay.millis", "60000"),
                            count("internal.metadata.log.segment.bytes", ""),
                            count("internal.metadata.max.batch.size.in.bytes", "8388608")),
                    because(
                            "Controllers agree by Raft as Apache Ratis has it; who they are is changed with braid quorum.",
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
                    because(
                            "Where a pool allows unclean elections, they happen at once.",
                            large("unclean.leader.election.interval.ms", "300000")),
                    because(
                            "A node that cannot start says why and ends; while it waits for others it goes on.",
                            large("server.max.startup.time.ms", "9223372036854775807")),
                    because(
                            "What is answered is stable.",
                            key("unstable.api.versions.enable", bool(), "false"),
                            key("unstable.feature.versions.enable", bool(), "false")),
                    because(
                            "A node that is stopped always hands over what it leads.",
                            key("controlled.shutdown.enable", bool(), "true")),
                    because(
                            "Nodes reach each other at listeners of their own: see controller.listener and inter.broker.listener.",
                            key("inter.broker.listener.name", text(), ""),
                            CONTROLLER_LISTENER_NAMES,
                            list("early.start.listeners", "")),
                    because(
                            "Metrics are read over HTTP: see admin.listener.",
                            list("metric.reporters", "").atRunTime(),
                            count("metrics.num.samples", "2"),
                            key("metrics.recording.level", text(), "INFO"),
                            large("metrics.sample.window.ms", "30000"),
                            count("kafka.metrics.polling.interval.secs", "10"),
                            list("kafka.metrics.reporters", ""),
                            count("telemetry.max.bytes", "1048576")),
                    because(
                            "Quotas are token buckets with a fixed burst: 11 s for mutations and 1 s for the others.",
                            count("quota.window.num", "11"),
                            count("quota.window.size.seconds", "1"),
                            count("controller.quota.window.num", "11"),
                            count("controller.quota.window.size.seconds", "1")),
                    because(
                            "There is no remote storage.",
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
                    because(
                            "Groups are looked after by the threads of the shards that hold their offsets, see shard.threads; what"
                                    + " waits for one shard is written together.",
                            count("group.coordinator.threads", "4"),
                            count("group.coordinator.background.threads", "2"),
                            count("group.coordinator.append.linger.ms", "-1"),
                            count("group.coordinator.cached.buffer.max.bytes", "1048588")
                                    .atRunTime()),
                    because(
                            "Groups of the classic and of the consumer protocol are served side by side, always.",
                            list("group.coordinator.rebalance.protocols", "classic,consumer,streams")),
                    because(
                            "A subscription by a pattern sees a new topic at once.",
                            count("group.consumer.regex.refresh.interval.ms", "600000")),
                    because(
                            "A commit is answered when the in-sync replicas have it; clients limit how long they wait.",
                            count("offsets.commit.timeout.ms", "5000")),
                    because(
                            "Committed offsets are written and read like other records: without a codec, in the segments of a"
                                    + " shard.",
                            count("offsets.load.buffer.size", "5242880"),
                            count("offsets.topic.compression.codec", "0"),
                            count("offsets.topic.segment.bytes", "104857600")),
                    because(
                            "Producers past producer.id.expiration.ms are looked for all the time.",
                            count("producer.id.expiration.check.interval.ms", "600000")),
                    because(
                            "There are no share groups.",
                            list("group.share.assignors", "simple"),
                            count("group.share.min.session.timeout.ms", "45000"),
                            count("group.share.max.session.timeout.ms", "60000"),
                            count("group.share.min.heartbeat.interval.ms", "5000"),
                            count("group.share.max.heartbeat.interval.ms", "15000"),
                            count("group.share.min.assignment.interval.ms", "0"),
                            count("group.share.max.assignment.interval.ms", "15000"),
                            count("group.share.min.delivery.count.limit", "2"),
                            count("group.share.max.delivery.count.limit", "10"),
                            count("group.share.min.partition.max.record.locks", "100"),
                            count("group.share.max.partition.max.record.locks", "4000"),
                            count("group.share.min.record.lock.duration.ms", "15000"),
                            count("group.share.max.record.lock.duration.ms", "60000"),
                            count("group.share.max.share.sessions", "2000"),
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
                    because(
                            "There are no streams groups.",
                            count("group.streams.min.session.timeout.ms", "45000"),
                            count("group.streams.max.session.timeout.ms", "60000"),
                            count("group.streams.min.heartbeat.interval.ms", "5000"),
                            count("group.streams.max.heartbeat.interval.ms", "15000"),
                            count("group.streams.min.assignment.interval.ms", "0"),
                            count("group.streams.max.assignment.interval.ms", "15000"),
                            count("group.streams.max.standby.replicas", "2")),
                    because(
                            "The coordinator of transactions does not work that way.",
                            key("transaction.partition.verification.enable", bool(), "true")
                                    .atRunTime(),
                            count("transaction.state.log.min.isr", "2"),
                            count("transaction.state.log.segment.bytes", "104857600"),
                            count("transaction.state.log.load.buffer.size", "5242880"),
                            count("transaction.abort.timed.out.transaction.cleanup.interval.ms", "10000"),
                            count("add.partitions.to.txn.retry.backoff.ms", "20"),
                            count("add.partitions.to.txn.retry.backoff.max.ms", "100")),
                    because(
                            "Transactions have one phase.",
                            key("transaction.two.phase.commit.enable", bool(), "false")))
            .flatMap(List::stream)
            .toList();

    static final ConfigKey<String> INTER_BROKER_SECURITY = ConfigKey.key(
            "security.inter.broker.protocol",
            oneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"),
            "PLAINTEXT",
            "",
            "Brokers use mutual TLS if cluster.tls.key.file is set, whatever this value is. Any value but PLAINTEXT requires"
                    + " that key, or an inter.broker.listener on the loopback interface.");
    static final ConfigKey<Boolean> REMOTE_STORAGE = ConfigKey.key(
            "remote.log.storage.system.enable",
            ConfigType.of(Wire.BOOLEAN, "false: there is no remote storage", text -> {
                require(!bool().parse(text));
                return false;
            }),
            "false",
            "",
            "Only false is accepted: there is no remote storage.");

    private KafkaKeys() {}

    /** Refuses what a cluster would not be what its file says without. */
    static ConfigTable.Builder refuse(ConfigTable.Builder table) {
        String noClasses = "classes from elsewhere are not loaded";
        return table.refuse("ssl.engine.factory.class", noClasses)
                .refuse("sasl.", "is for clients: nodes know each other by certificates")
                .refuse("listener.name.", "is no setting that a listener can have for itself")
                .refuse("delegation.token.", "there are no delegation tokens")
                .refuse("principal.builder.class", noClasses)
                .refuse("create.topic.policy.class.name", "there are no policies for topics")
                .refuse("alter.config.policy.class.name", "there are no policies for configs")
                .refuse("client.quota.callback.class", "quotas are in the metadata: see braid quotas")
                .refuse("config.providers", "values are taken as they are written; the environment can give them too")
                .refuse(
                        "controller.quorum.bootstrap.servers",
                        "controllers are not looked for: name all of them in controller.quorum.voters")
                .refuse("zookeeper.", "there is no ZooKeeper: the controllers are in controller.quorum.voters")
                .refuse("cordoned.log.dirs", "a directory cannot be cordoned: drain the broker with braid shards drain")
                .refuse("security.providers", noClasses)
                .refuse("rsm.config.", "there is no remote storage")
                .refuse("rlmm.config.", "there is no remote storage")
                .refuse("remote.", "there is no remote storage");
    }

    private static List<ConfigKey<?>> because(String why, ConfigKey<?>... keys) {
        return Stream.of(keys).<ConfigKey<?>>map(key -> key.ignored(why)).toList();
    }

    private static <T> ConfigKey<T> key(String name, ConfigType<T> type, String defaultText) {
        return ConfigKey.key(name, type, defaultText, "", "");
    }

    private static ConfigKey<?> count(String name, String defaultText) {
        return key(name, orNothing(integer(Integer.MIN_VALUE, Integer.MAX_VALUE), defaultText), defaultText);
    }

    private static ConfigKey<?> large(String name, String defaultText) {
        return key(name, orNothing(whole(Long.MIN_VALUE, Long.MAX_VALUE), defaultText), defaultText);
    }

    private static ConfigKey<List<String>> list(String name, String defaultText) {
        return key(name, ConfigType.setOf("a list", element -> element), defaultText);
    }

    /** The type itself, or one that also allows no value if there is none by default. */
    private static <T> ConfigType<?> orNothing(ConfigType<T> type, String defaultText) {
        return defaultText.isEmpty()
                ? ConfigType.of(
                        type.wire(), type.allowed() + ", or nothing", text -> text.isEmpty() ? "" : type.parse(text))
                : type;
    }
}
