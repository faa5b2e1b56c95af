package io.braid.broker.config.value;

import static io.braid.broker.config.value.ConfigType.require;

import java.util.List;

/**
 * The connection limit of one host. Immutable.
 *
 * @param host an IP address or a host name
 */
public record AddressLimit(String host, int connections) {

    /** Parses Kafka's format, such as {@code 10.0.0.7:100,[::1]:5,build.example:20}. The brackets are optional. */
    public static List<AddressLimit> parseList(String text) {
        return ConfigType.split(text).map(AddressLimit::parse).toList();
    }

    private static AddressLimit parse(String text) {
        int colon = text.lastIndexOf(':');
        require(colon > 0);
        String host = text.substring(0, colon).trim().replaceAll("^\\[(.*)]$", "$1");
        int connections = Integer.parseInt(text.substring(colon + 1).trim());
        require(!host.isEmpty() && connections >= 0);
        return new AddressLimit(host, connections);
    }
}
