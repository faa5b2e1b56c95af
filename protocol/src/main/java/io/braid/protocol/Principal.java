package io.braid.protocol;

import java.util.Objects;

/** The identity of a client for authorization and quotas. It is {@code User:ANONYMOUS} on a plaintext listener. */
public record Principal(String type, String name) {
    public static final Principal ANONYMOUS = new Principal("User", "ANONYMOUS");

    /** The user as which a node begins and ends the transactions of atomic appends. No login yields this type. */
    public static final Principal APPENDING_NODE = new Principal("Node", "append");

    /** The user as which a node stores MQTT sessions and retained messages. */
    public static final Principal MQTT_NODE = new Principal("Node", "__mqtt");

    public Principal {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(name, "name");
    }

    @Override
    public String toString() {
        return type + ":" + name;
    }
}
