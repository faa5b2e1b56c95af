package io.braid.broker.fuzz;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Set;

/** Sends generated MQTT sessions on new connections. Owned by the fuzzing thread. */
final class MqttCases {
    static final String SETTINGS = "mqtt.listener=127.0.0.1:0\nmqtt.default.topic=" + User.PREFIX
            + "mqtt\nmqtt.routes=b/#=" + User.PREFIX + "mqtt-b";

    private static final byte[] PINGREQ = {(byte) 0xC0, 0};

    private final FuzzedNode node;
    private final Findings findings;
    private final Coverage coverage;

    MqttCases(FuzzedNode node, Findings findings, Coverage coverage) {
        this.node = node;
        this.findings = findings;
        this.coverage = coverage;
    }

    void run(Choices choices) throws IOException, GeneralSecurityException {
        MqttPackets packets = new MqttPackets(choices);
        try (Session session = new Session(packets.isVersion5())) {
            choices.nextMessage(true);
            String token = choices.oneIn(5) ? Tokens.forStreams(choices) : Tokens.forMqtt();
            byte[] packet = packets.connect(User.GUEST.login(), token);
            for (int left = choices.size(40); left > 0 && session.exchange(packet); left--) {
                choices.nextMessage(left > 3);
                packet = packets.next();
            }
            // A mutation may leave the node waiting for more bytes, so it comes last.
            session.finish(choices.oneIn(2) ? Mutations.mutate(choices, packet) : packets.disconnect());
            for (MqttMessageType type :
                    Set.of(MqttMessageType.SUBACK, MqttMessageType.PUBLISH, MqttMessageType.PUBREC)) {
                coverage.add("MQTT " + type, session.received.contains(type));
            }
        }
    }

    private final class Session implements AutoCloseable {
        private final Socket socket = FuzzedNode.connect(node.mqttPort());
        private final EmbeddedChannel codec = new EmbeddedChannel(MqttEncoder.INSTANCE, new MqttDecoder(2 << 20));
        private final Set<MqttMessageType> received = EnumSet.noneOf(MqttMessageType.class);
        private boolean readable = true;

        Session(boolean version5) throws IOException {
            // The decoder learns the version from a CONNECT that its channel has encoded.
            codec.writeOutbound(MqttMessageBuilders.connect()
                    .protocolVersion(version5 ? MqttVersion.MQTT_5 : MqttVersion.MQTT_3_1_1)
                    .clientId("")
                    .build());
        }

        /** Sends a packet and a PINGREQ, and returns whether the connection is still open. */
        boolean exchange(byte[] packet) {
            received.remove(MqttMessageType.PINGRESP);
            try {
                write(packet);
                socket.getOutputStream().write(PINGREQ);
                while (!received.contains(MqttMessageType.PINGRESP) && read()) {
                    // The responses to the packet may follow in a later exchange.
                }
            } catch (IOException closed) {
                return false;
            }
            return received.contains(MqttMessageType.PINGRESP);
        }

        /** Sends the last bytes, after which the node must close the connection. */
        void finish(byte[] bytes) {
            readable = received.contains(MqttMessageType.CONNACK);
            try {
                write(bytes);
                socket.shutdownOutput();
                while (read()) {
                    // Checks the remaining responses.
                }
            } catch (IOException closed) {
                // The node has rejected an earlier packet.
            }
        }

        private void write(byte[] bytes) throws IOException {
            findings.onInput(() -> "MQTT " + HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 400)));
            socket.getOutputStream().write(bytes);
        }

        private boolean read() throws IOException {
            byte[] buffer = new byte[16 << 10];
            int length;
            try {
                length = socket.getInputStream().read(buffer);
            } catch (SocketTimeoutException e) {
                findings.add("no MQTT response", e);
                return false;
            }
            codec.writeInbound(Unpooled.wrappedBuffer(buffer, 0, Math.max(0, length)));
            for (MqttMessage response; (response = codec.readInbound()) != null; ) {
                if (response.decoderResult().isSuccess()) {
                    received.add(response.fixedHeader().messageType());
                } else if (readable && received.contains(MqttMessageType.CONNACK)) {
                    // An odd CONNECT may have another version than the decoder expects.
                    findings.add(
                            "unreadable MQTT response", response.decoderResult().cause());
                }
                ReferenceCountUtil.release(response);
            }
            return length >= 0;
        }

        @Override
        public void close() throws IOException {
            socket.close();
            codec.finishAndReleaseAll();
        }
    }
}
