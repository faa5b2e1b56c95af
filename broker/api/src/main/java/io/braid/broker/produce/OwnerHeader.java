package io.braid.broker.produce;

import io.braid.broker.access.Caller;
import io.braid.broker.config.MqttTopicNames;
import io.braid.image.ClusterImage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Keeps clients from naming an MQTT publisher, which only the listener verifies. Stateless. */
final class OwnerHeader {
    private static final ByteBuffer NAME =
            ByteBuffer.wrap(MqttTopicNames.OWNER_HEADER.getBytes(StandardCharsets.UTF_8));

    private OwnerHeader() {}

    static boolean isName(ByteBuffer in, int at, int length) {
        boolean same = length == NAME.limit();
        for (int i = 0; same && i < length; i++) {
            same = in.get(at + i) == NAME.get(i);
        }
        return same;
    }

    /** Returns why a caller may not write the header. Topics without MQTT accept it, because stream processors copy headers. */
    static Optional<String> problem(Caller caller, ClusterImage image, String topic) {
        return caller.listener().equals(MqttTopicNames.LISTENER)
                        || image.topic(MqttTopicNames.retained(topic)).isEmpty()
                ? Optional.empty()
                : Optional.of("only the MQTT listener may set the header " + MqttTopicNames.OWNER_HEADER + " in topic "
                        + topic + "; remove or rename it");
    }
}
