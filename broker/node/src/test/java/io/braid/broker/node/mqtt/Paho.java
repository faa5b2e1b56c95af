package io.braid.broker.node.mqtt;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** Runs Eclipse Paho's Java client, which shares no code with the listener. */
final class Paho {
    private Paho() {}

    /** Subscribes to a name, publishes to it with QoS 2, and returns the payload that arrives. */
    static byte[] echo(String url, Consumer<MqttConnectOptions> settings, String name, byte[] payload)
            throws Exception {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        settings.accept(options);
        CompletableFuture<byte[]> received = new CompletableFuture<>();
        try (MqttClient client = new MqttClient(url, "paho", new MemoryPersistence())) {
            client.setTimeToWait(90_000);
            client.connect(options);
            try {
                client.subscribe(name, 2, (topic, message) -> received.complete(message.getPayload()));
                client.publish(name, payload, 2, false);
                return received.get(90, TimeUnit.SECONDS);
            } finally {
                client.disconnect(0);
            }
        }
    }
}
