package io.braid.simulation.mqtt;

import io.netty.handler.codec.mqtt.MqttMessage;
import java.util.List;

/** The part that a {@link Device} plays while it is connected. Owned by the device's thread. */
interface Role {
    /** Runs after each successful CONNACK. */
    default void onConnected(Link link) {}

    /** Runs a few times per second. */
    default void act(Link link) {}

    /** Handles a packet other than CONNACK, PINGRESP and DISCONNECT. */
    default void onPacket(Link link, MqttMessage packet) {}

    /** Describes the events that must still happen before the run ends. */
    default List<String> missing() {
        return List.of();
    }
}
