package io.braid.cli.brokers;

import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;

/** Reads the configuration of running brokers. Methods block. */
public final class BrokerSettings {

    private BrokerSettings() {}

    /** Returns the config resource of a broker, or without an id, that of the default for all brokers. */
    public static ConfigResource resource(Optional<Integer> id) {
        return new ConfigResource(
                ConfigResource.Type.BROKER, id.map(String::valueOf).orElse(""));
    }

    /**
     * Returns the configuration of one broker, or without an id, of every running broker.
     *
     * @throws CliException if the broker is not running; the admin client would wait for it
     */
    static SortedMap<Integer, Config> of(Admin admin, Optional<Integer> id) {
        List<ConfigResource> running = running(admin, id);
        if (running.isEmpty()) {
            throw CliException.failed("broker " + id.orElseThrow() + " is not running, or this listener is a gateway"
                    + " of another broker; see braid brokers list");
        }
        return describe(admin, running);
    }

    /** Returns one broker if it is running, or without an id, every running broker. */
    public static List<ConfigResource> running(Admin admin, Optional<Integer> id) {
        return KafkaFutures.await(admin.describeCluster().nodes()).stream()
                .map(node -> Optional.of(node.id()))
                .filter(one -> id.isEmpty() || id.equals(one))
                .map(BrokerSettings::resource)
                .toList();
    }

    public static SortedMap<Integer, Config> describe(Admin admin, List<ConfigResource> running) {
        SortedMap<Integer, Config> configs = new TreeMap<>();
        KafkaFutures.await(admin.describeConfigs(running).all())
                .forEach((resource, config) -> configs.put(Integer.valueOf(resource.name()), config));
        return configs;
    }
}
