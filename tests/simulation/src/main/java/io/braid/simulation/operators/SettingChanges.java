package io.braid.simulation.operators;

import io.braid.broker.config.ConfigSource;
import io.braid.broker.config.key.GroupKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.RuleKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigTable;
import io.braid.broker.config.value.ConfigType;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Requests;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Sets and unsets the keys of the production tables, and checks that the brokers describe the accepted changes. */
final class SettingChanges extends Actor {
    /** The name of a topic and a group without load, which therefore get every valid value. */
    static final String IDLE = "tuned";

    static final List<String> GROUPS =
            List.of(IDLE, "readers", "view-readers", "streams", "queue.topics", "queue.view");

    private static final String UNSET = "";

    private final Requests requests = new Requests();
    private final Map<Setting, History> histories = new LinkedHashMap<>();

    private record Setting(ConfigResource.Type type, String resource, ConfigKey<?> key) {}

    private static final class History {
        /** The values of failed requests, which may take effect at any time. */
        final Set<String> doubtful = new TreeSet<>();

        String accepted = UNSET;
        boolean changing;
    }

    SettingChanges(Cluster cluster) {
        super(cluster);
    }

    List<Action> actions() {
        List<String> topics = Stream.concat(
                        Stream.of(IDLE), cluster.ledger.shared().stream().map(topic -> topic.name))
                .toList();
        return List.of(
                action("set a cluster default", ConfigResource.Type.BROKER, NodeKeys.TABLE, List.of("")),
                action(
                        "configure a broker",
                        ConfigResource.Type.BROKER,
                        NodeKeys.TABLE,
                        cluster.machines.stream()
                                .map(broker -> Integer.toString(broker.id))
                                .toList()),
                action("configure a topic", ConfigResource.Type.TOPIC, TopicKeys.TABLE, topics),
                action(
                        "configure a rule",
                        ConfigResource.Type.TOPIC,
                        RuleKeys.TABLE,
                        List.of("app.*", "app.m*", IDLE + ".*")),
                action("configure a group", ConfigResource.Type.GROUP, GroupKeys.TABLE, GROUPS),
                new Action("unset a setting", 25, random -> {
                    if (!histories.isEmpty()) {
                        change(random.pick(List.copyOf(histories.keySet())), UNSET, random);
                    }
                }));
    }

    private Action action(String name, ConfigResource.Type type, ConfigTable table, List<String> resources) {
        List<ConfigKey<?>> keys = table.keys().stream()
                .filter(key -> type != ConfigResource.Type.BROKER || key.change() == ConfigKey.Change.AT_RUN_TIME)
                .toList();
        List<ConfigKey<?>> effective =
                keys.stream().filter(key -> key.ignored().isEmpty()).toList();
        return new Action(name, 30, random -> {
            Setting setting =
                    new Setting(type, random.pick(resources), random.pick(random.oneIn(10) ? keys : effective));
            List<String> values = setting.resource.startsWith(IDLE)
                    ? SettingValues.valid(setting.key)
                    : SettingValues.tolerated(setting.key, cluster);
            if (!values.isEmpty() && !isSetByAnotherFeature(setting)) {
                change(setting, random.pick(values), random);
            }
        });
    }

    private boolean isSetByAnotherFeature(Setting setting) {
        ClusterImage image = cluster.image();
        Map<String, String> stored = image.topic(setting.resource)
                .<Map<String, String>>map(TopicImage::configs)
                .filter(unused -> setting.type == ConfigResource.Type.TOPIC)
                .orElseGet(() -> image.config(setting.type.id(), setting.resource));
        return !histories.containsKey(setting) && stored.containsKey(setting.key.name());
    }

    /** Returns whether a broker accepted or rejected the change. */
    private boolean change(Setting setting, String value, SeededRandom random) throws InterruptedException {
        History history = histories.computeIfAbsent(setting, any -> new History());
        if (history.changing) {
            return false;
        }
        history.changing = true;
        Machine broker = random.pick(brokersOf(setting));
        Errors error = alter(broker, setting, value);
        world.log("set " + setting + " to '" + value + "' on " + broker + ": " + error);
        world.check(error != Errors.UNKNOWN_SERVER_ERROR, Queries.NO_UNKNOWN_ERROR, () -> setting + "=" + value);
        boolean rejected = error != Errors.NONE && !(error.exception() instanceof RetriableException);
        if (error == Errors.NONE) {
            world.tally.count("settings changed");
            history.accepted = value;
            describe(broker, setting)
                    .ifPresent(described -> world.check(
                            isExpected(setting, described),
                            "a broker describes the change that it accepted",
                            () -> broker + " describes " + setting + " as '" + described + "' instead of '" + value
                                    + "'"));
        } else if (!rejected) {
            history.doubtful.add(value);
        }
        history.changing = false;
        return error == Errors.NONE || rejected;
    }

    private Errors alter(Machine broker, Setting setting, String value) throws InterruptedException {
        var resource =
                new AlterConfigsResource().setResourceType(setting.type.id()).setResourceName(setting.resource);
        OpType operation = value.equals(UNSET) ? OpType.DELETE : OpType.SET;
        resource.configs()
                .add(new AlterableConfig()
                        .setName(setting.key.name())
                        .setValue(value)
                        .setConfigOperation(operation.id()));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return requests.send(broker, request, IncrementalAlterConfigsResponseData.class)
                .map(response -> Errors.forCode(response.responses().get(0).errorCode()))
                .orElse(Errors.REQUEST_TIMED_OUT);
    }

    /** Returns the resource's own value, or empty if the request fails. */
    private Optional<String> describe(Machine broker, Setting setting) throws InterruptedException {
        var resource = new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(setting.type.id())
                .setResourceName(setting.resource)
                .setConfigurationKeys(List.of(setting.key.name()));
        return requests.send(
                        broker,
                        new DescribeConfigsRequestData().setResources(List.of(resource)),
                        DescribeConfigsResponseData.class)
                .map(response -> response.results().get(0))
                .filter(result -> !(Errors.forCode(result.errorCode()).exception() instanceof RetriableException))
                .map(result -> result.configs().stream()
                        .filter(entry ->
                                entry.configSource() == sourceOf(setting).id())
                        .map(entry -> entry.value())
                        .findFirst()
                        .orElse(UNSET));
    }

    private static ConfigSource sourceOf(Setting setting) {
        return switch (setting.type) {
            case TOPIC -> ConfigSource.TOPIC;
            case GROUP -> ConfigSource.GROUP;
            default -> setting.resource.isEmpty() ? ConfigSource.DYNAMIC_DEFAULT_BROKER : ConfigSource.DYNAMIC_BROKER;
        };
    }

    private boolean isExpected(Setting setting, String described) {
        History history = histories.get(setting);
        ConfigType<?> type = setting.key.type();
        return Stream.concat(Stream.of(history.accepted), history.doubtful.stream())
                .map(type::normalize)
                .anyMatch(type.normalize(described)::equals);
    }

    private List<Machine> brokersOf(Setting setting) {
        return sourceOf(setting) == ConfigSource.DYNAMIC_BROKER
                ? List.of(cluster.machine(Integer.parseInt(setting.resource)))
                : cluster.machines;
    }

    /** Checks that the changes survived the faults. Then unsets them, because other features wait for background work. */
    void verifyAndUnset(SeededRandom random) throws Exception {
        for (Setting setting : histories.keySet()) {
            History history = histories.get(setting);
            Machine broker = random.pick(brokersOf(setting));
            world.await(
                    broker + " to describe " + setting + " as '" + history.accepted + "'",
                    () -> describe(broker, setting)
                            .filter(value -> isExpected(setting, value))
                            .isPresent());
            if (!setting.resource.startsWith(IDLE) && !(history.accepted.equals(UNSET) && history.doubtful.isEmpty())) {
                world.await("the removal of " + setting, () -> change(setting, UNSET, random));
            }
        }
    }
}
