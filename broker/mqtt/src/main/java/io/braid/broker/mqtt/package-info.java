/**
 * Serves MQTT 3.1.1 and 5 with the node's shared writer, shared reader, reads by key and queues.
 *
 * <p>Read {@link io.braid.broker.mqtt.MqttServer} first, and then {@code Connection}. A <em>name</em> is an MQTT topic, and a
 * <em>topic</em> is Kafka's. All state of a connection belongs to its event loop, on which its futures also complete.
 */
package io.braid.broker.mqtt;
