package io.braid.broker.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Writes docs/reference/configuration.md from the tables of keys. */
final class ConfigurationPage {

    private static final String HEAD =
            """
            # Configuration

            <!-- Generated from the tables in broker/src/main/java/io/braid/broker/config. Do not edit; regenerate with
                 mvn -pl broker -am test -Dtest=ConfigurationPageTest -Dsurefire.failIfNoSpecifiedTests=false -Dbraid.docs.update=true -->

            A node combines these sources. Each overrides the ones above it:

            | source | example |
            |---|---|
            | `BRAID_FALLBACK_<KEY>`: the defaults of the container image | `BRAID_FALLBACK_LOG_DIRS=/var/lib/braid` |
            | the properties file | `bin/braid start --config FILE` |
            | `KAFKA_<KEY>` or `KAFKA_CFG_<KEY>`, as in [Kafka's images](../guides/install.md#replacing-a-kafka-container) | `KAFKA_NUM_PARTITIONS=3` |
            | `BRAID_<KEY>` | `BRAID_LOG_DIRS=/data` |
            | the command line | `--set key=value`; `--data DIR` is short for `--set log.dirs=DIR` |

            In a variable's name, the key is in upper case with `_` for a dot, `__` for an underscore and `___` for a hyphen. The log
            names the file's keys that variables override (`event=file_overridden_by_variables`).

            The node reports every problem before it starts anything. An unknown key is an error, and so is a `BRAID_*` variable that
            names no key and is not listed at the top of `bin/braid`. A `KAFKA_*` variable that names no key is only logged
            (`event=variables_unused`).

            Keys have Kafka's names where they mean the same. Keys of Kafka's `server.properties` that have no effect here are accepted
            and logged at the start. As in Kafka, the controller's listener may be one of `listeners`, and a single controller may name
            itself in `controller.quorum.bootstrap.servers`.

            *When*: `start` is read once; `run time` can also be altered while the node runs, for one broker or, with an empty broker
            name, for all of them. Topic and group settings are altered at any time. A topic's value is the first of: its own
            setting, that of the [rule](../concepts/prefixes.md) with the longest prefix, the broker's key altered for one broker, altered for all, in the node's file, the default. Running brokers also take
            keys that nobody knows, as Kafka's do for parts from elsewhere: such a key has no effect, and the log says so.

            A number of 9223372036854775807 stands for "no limit".
            """;

    private final StringBuilder page = new StringBuilder(HEAD);

    private ConfigurationPage() {}

    static String text() {
        ConfigurationPage page = new ConfigurationPage();
        page.table("A node", NodeKeys.TABLE, true);
        page.table("A topic", TopicKeys.TABLE, false);
        page.table("A rule for all topics with a prefix", RuleKeys.OWN, false);
        page.table("A group", GroupKeys.TABLE, false);
        page.table("A subscription to the metrics of clients", ClientMetricsConfigs.TABLE, false);
        return page.page.toString();
    }

    private void table(String title, ConfigTable table, boolean when) {
        page.append("\n## ").append(title).append('\n');
        for (ConfigTable.Section section : table.sections()) {
            page.append("\n### ").append(section.title()).append("\n\n");
            if (!section.text().isEmpty()) {
                page.append(section.text()).append("\n\n");
            }
            if (section.isUnused()) {
                unused(section);
                continue;
            }
            page.append(when ? "| key | default | unit | when | |\n|---|---|---|---|---|\n" : "");
            page.append(when ? "" : "| key | default | unit | |\n|---|---|---|---|\n");
            section.keys().forEach(key -> row(key, when));
        }
        aliases(table);
    }

    private void row(ConfigKey<?> key, boolean when) {
        List<String> cells = new ArrayList<>();
        cells.add("`" + key.name() + "`");
        cells.add(key.brokerKey()
                .map(broker -> "of `" + broker + "`")
                .orElse(key.defaultText().isEmpty() ? "" : "`" + key.defaultText() + "`"));
        cells.add(key.unit());
        if (when) {
            cells.add(key.change() == ConfigKey.Change.AT_START ? "start" : "run time");
        }
        String ignored = key.ignored().map(why -> " **No effect.** " + why).orElse("");
        cells.add(key.doc() + " Must be " + key.type().allowed() + "." + ignored);
        page.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    /** One row for all keys that have the same reason. */
    private void unused(ConfigTable.Section section) {
        Map<String, List<String>> keys = new LinkedHashMap<>();
        section.keys().forEach(key -> keys.computeIfAbsent(key.ignored().orElseThrow(), why -> new ArrayList<>())
                .add("`" + key.name() + "`"));
        page.append("| keys | what there is instead |\n|---|---|\n");
        keys.forEach((why, names) -> page.append("| ")
                .append(String.join(", ", names))
                .append(" | ")
                .append(why)
                .append(" |\n"));
    }

    private void aliases(ConfigTable table) {
        if (table.aliases().isEmpty()) {
            return;
        }
        page.append("\n### Other names and units\n\nFor the node's file.\n\n| key | means |\n|---|---|\n");
        for (ConfigAlias alias : table.aliases()) {
            page.append("| `").append(alias.name()).append("=n` | `").append(alias.key());
            page.append("` = n")
                    .append(alias.factor() == 1 ? "" : " * " + alias.factor())
                    .append(" |\n");
        }
    }
}
