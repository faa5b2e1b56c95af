package io.braid.broker.config.value;

import io.braid.broker.config.ClientMetricsConfigs;
import io.braid.broker.config.key.GroupKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.RuleKeys;
import io.braid.broker.config.key.TopicKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Generates docs/reference/configuration.md from the key tables. */
public final class ConfigurationPage {

    private static final String HEAD = """
            # Configuration

            <!-- Generated from the tables in broker/config/src/main/java/io/braid/broker/config. Do not edit; regenerate with
                 mvn -pl broker/node -am test -Dtest=ConfigurationPageTest -Dsurefire.failIfNoSpecifiedTests=false -Dbraid.docs.update=true -->

            This page lists the configuration keys of nodes, topics, prefix rules, groups and client metrics subscriptions.
            Every key has a default, and most clusters set only a few.
            """;

    private static final String SOURCES = """

            ## Sources and precedence

            A node reads its configuration from the following sources. Each source overrides the ones above it.

            | Source | Example |
            |---|---|
            | `BRAID_FALLBACK_<KEY>` variables, which hold the defaults of the container image | `BRAID_FALLBACK_LOG_DIRS=/var/lib/braid` |
            | The properties file | `bin/braid start --config FILE` |
            | `KAFKA_<KEY>` or `KAFKA_CFG_<KEY>` variables, as in [Kafka's images](../guides/from-kafka.md#variables) | `KAFKA_NUM_PARTITIONS=3` |
            | `BRAID_<KEY>` variables | `BRAID_LOG_DIRS=/data` |
            | The command line | `--set key=value`; `--data DIR` is short for `--set log.dirs=DIR` |

            To form a variable name, write the key in upper case and replace each dot with `_`, each underscore with `__` and each
            hyphen with `___`. The node logs the keys in the file that variables override (`event=file_overridden_by_variables`).

            The node validates its configuration and reports all problems before it starts; `braid start --check` does only that.
            An unknown key is an error, except in a [configuration written for Kafka](../guides/from-kafka.md). So is a
            `BRAID_*` variable that matches no key and is not listed at the top of `bin/braid`. A `KAFKA_*` variable that matches no
            key is only logged (`event=variables_unused`).

            Keys have Kafka's names where the meaning is the same. Keys from Kafka's `server.properties` that have no effect in Braid
            are accepted and logged at startup, unless their value promises more safety or privacy than Braid gives.
            Quotes around a value are removed, except for secrets. A path may start with `~/`.

            The *Update* column shows how a node key can be changed. A `static` key is read once at startup. A `dynamic` key can also
            be updated while the node runs, either for one broker or, with an empty broker name, for all brokers. Like Kafka, which
            allows them for plugins, a running broker accepts dynamic updates of unknown keys. It logs that they have no effect.

            Topic and group settings can be changed at any time. A topic uses the first of these values that is set:

            1. The topic's own setting.
            2. The setting of the matching [rule](../concepts/prefixes.md) with the longest prefix.
            3. The dynamic setting of the broker.
            4. The dynamic default for all brokers.
            5. The node's static configuration.
            6. The default value.

            The value 9223372036854775807 means "no limit".
            """;

    /** Rows of a key and its purpose. */
    private static final String COMMON_NODE_KEYS = """
            node.id | The node's unique id
            process.roles | Whether the node is a broker, a controller or both
            log.dirs | The directories for data, one per disk
            listeners | The addresses for Kafka clients
            advertised.listeners | The addresses that clients use, if they differ, as behind NAT or in a container
            admin.listener | The address of the console, the HTTP API and the metrics
            stream.listener | The address of the [HTTP API for applications](../guides/live-streams.md)
            mqtt.listener | The address for [MQTT devices](../guides/mqtt.md)
            controller.quorum.voters | The controllers of a [cluster](../guides/deploy.md#on-machines)
            controller.listener | The address at which other nodes reach this controller
            raft.listener | The address at which controllers replicate the metadata
            inter.broker.listener | The address at which brokers replicate records
            broker.rack | The rack or zone, so that replicas are in different ones
            auto.create.topics.enable | Whether the first use of a topic creates it
            num.partitions | The partition count of a new topic
            default.replication.factor | The number of copies of a new topic
            min.insync.replicas | The number of copies that a write with `acks=all` needs
            flush | Whether a write with `acks=all` [waits for the disk](../concepts/guarantees.md#durability)
            log.retention.ms | How long topics keep records, unless they set `retention.ms`
            message.max.bytes | The size of the largest batch of records
            remote.storage.url | The object store for [tiering](../guides/tiering.md) and [backups](../guides/backup.md)
            ssl.keystore.location | The key and certificate for [TLS](../guides/security.md#tls-for-clients)
            sasl.enabled.mechanisms | How clients [authenticate](../guides/security.md#authentication)
            authorizer.class.name | Whether the node enforces [ACLs](../guides/access.md#acls)
            super.users | The users who need no ACLs
            cluster.tls.key.file | The key for [TLS among nodes](../guides/security.md#tls-among-nodes)
            """;

    private static final String COMMON_TOPIC_KEYS = """
            retention.ms | How long the topic [keeps records](../concepts/retention.md)
            retention.bytes | How much data each partition keeps
            cleanup.policy | Whether the topic deletes old records, or keeps the latest of each key
            key.index | Whether clients can [read by key](../concepts/entities.md#keys)
            key.partitioner | The function that [assigns keys to partitions](../concepts/entities.md#partitioners)
            remote.storage.enable | Whether old records [move to the object store](../guides/tiering.md#topic-settings)
            """;

    /** The effective defaults of keys whose declared default does not apply while they are not set. */
    private static final Map<String, String> DERIVED_DEFAULTS = Map.of(
            "state.max.heap.percent", "56% of the heap, minus 24 MiB",
            "queued.max.request.bytes", "An eighth of the direct memory, up to `%s`",
            "num.recovery.threads.per.data.dir", "One per core",
            "default.replication.factor", "One per broker, up to `%s`",
            "min.insync.replicas", "`%s`, or `2` with three or more replicas",
            "log.rewrite.max.dead.age.ms", "60% of `log.erase.deadline.ms`",
            "remote.storage.erase.deadline.ms", "from `log.erase.deadline.ms`");

    private final StringBuilder page = new StringBuilder(HEAD);

    private ConfigurationPage() {}

    public static String text() {
        ConfigurationPage page = new ConfigurationPage();
        page.common(
                "Common node keys",
                "Set these in the file of `braid start --config`, or with `--set`. `braid secure` [creates the settings for security](../guides/security.md).",
                NodeKeys.TABLE,
                COMMON_NODE_KEYS);
        page.common(
                "Common topic keys",
                "Set these with `--config` in `braid topics create` or `braid topics alter`.",
                TopicKeys.TABLE,
                COMMON_TOPIC_KEYS);
        page.page.append(SOURCES);
        page.table("Node configuration", NodeKeys.TABLE, true);
        page.table("Topic configuration", TopicKeys.TABLE, false);
        page.table("Prefix rule configuration", RuleKeys.OWN, false);
        page.table("Group configuration", GroupKeys.TABLE, false);
        page.table("Client metrics configuration", ClientMetricsConfigs.TABLE, false);
        return page.page.toString();
    }

    private void common(String title, String text, ConfigTable table, String rows) {
        page.append("\n## %s\n\n%s\n\n| Key | Default | Purpose |\n|---|---|---|\n".formatted(title, text));
        rows.lines().map(row -> row.split(" \\| ", 2)).forEach(cells -> {
            ConfigKey<?> key = table.find(cells[0]).orElseThrow();
            page.append("| `%s` | %s | %s |\n".formatted(key.name(), defaultOf(key), cells[1]));
        });
    }

    private static String defaultOf(ConfigKey<?> key) {
        return key.brokerKey()
                .map(broker -> "from `" + broker + "`")
                .orElse(DERIVED_DEFAULTS
                        .getOrDefault(key.name(), key.defaultText().isEmpty() ? "" : "`%s`")
                        .replace("%s", key.defaultText()));
    }

    private void table(String title, ConfigTable table, boolean when) {
        page.append("\n## ").append(title).append('\n');
        for (ConfigTable.Section section : table.sections()) {
            page.append("\n### ").append(section.title()).append("\n\n");
            if (!section.text().isEmpty()) {
                page.append(section.text()).append("\n\n");
            }
            if (isUnused(section)) {
                unused(section);
                continue;
            }
            page.append(when ? "| Key | Default | Unit | Update | Description |\n|---|---|---|---|---|\n" : "");
            page.append(when ? "" : "| Key | Default | Unit | Description |\n|---|---|---|---|\n");
            section.keys().forEach(key -> row(key, when));
        }
        aliases(table);
    }

    private void row(ConfigKey<?> key, boolean when) {
        List<String> cells = new ArrayList<>();
        cells.add("`" + key.name() + "`");
        cells.add(defaultOf(key));
        cells.add(key.type().unit());
        if (when) {
            cells.add(key.change() == ConfigKey.Change.AT_START ? "static" : "dynamic");
        }
        String ignored =
                key.ignored().map(reason -> " **No effect.** " + reason).orElse("");
        cells.add(key.doc() + " Must be " + key.type().allowed() + "." + ignored);
        page.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    /** Writes one row for all keys that are ignored for the same reason. */
    private void unused(ConfigTable.Section section) {
        Map<String, List<String>> keys = new LinkedHashMap<>();
        section.keys()
                .forEach(key -> keys.computeIfAbsent(key.ignored().orElseThrow(), reason -> new ArrayList<>())
                        .add("`" + key.name() + "`"));
        page.append("| Keys | Why they have no effect |\n|---|---|\n");
        keys.forEach((reason, names) -> page.append("| ")
                .append(String.join(", ", names))
                .append(" | ")
                .append(reason)
                .append(" |\n"));
    }

    private void aliases(ConfigTable table) {
        if (table.aliases().isEmpty()) {
            return;
        }
        page.append("\n### Aliases\n\nThese names are accepted in the node's configuration file.\n\n| Alias |"
                + " Meaning |\n|---|---|\n");
        for (ConfigAlias alias : table.aliases()) {
            page.append("| `").append(alias.name()).append("=n` | `").append(alias.key());
            page.append("` = n")
                    .append(alias.factor() == 1 ? "" : " * " + alias.factor())
                    .append(" |\n");
        }
    }

    /** Returns whether the keys have no description other than the reason why they have no effect. */
    private static boolean isUnused(ConfigTable.Section section) {
        return section.keys().stream().allMatch(key -> key.doc().isEmpty());
    }
}
