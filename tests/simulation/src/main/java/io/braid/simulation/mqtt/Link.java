package io.braid.simulation.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.simulation.Violation;
import io.braid.simulation.cluster.Machine;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/** One non-blocking MQTT connection. Owned by its device's thread. */
final class Link {
    static final int PORT = 1883;

    private static final int MAX_PACKET_BYTES = 1 << 20;

    final Machine machine;
    final long openedMs;
    long acceptedMs = Message.NEVER;

    /** Whether packets from the node are discarded, as if they were still in flight when the connection broke. */
    boolean deaf;

    /** Like {@link #deaf} for the packets to the node. */
    boolean mute;

    private final SocketChannel socket;
    private final SelectionKey key;
    private final EmbeddedChannel codec = new EmbeddedChannel(new MqttDecoder(MAX_PACKET_BYTES), MqttEncoder.INSTANCE);
    private final ByteBuf unsent = Unpooled.buffer();
    private final ByteBuffer input = ByteBuffer.allocate(4096);
    private boolean closedByNode;

    Link(Selector selector, Machine machine, long nowMs) throws IOException {
        this.machine = machine;
        openedMs = nowMs;
        // A killed process would never return pooled buffers.
        codec.config().setAllocator(new UnpooledByteBufAllocator(false));
        socket = SocketChannel.open();
        socket.configureBlocking(false);
        socket.connect(new InetSocketAddress(machine.host.ip(), PORT));
        key = socket.register(selector, SelectionKey.OP_CONNECT);
    }

    static int packetId(MqttMessage packet) {
        return ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    boolean isOpen() {
        return socket.isOpen();
    }

    boolean isAccepted() {
        return acceptedMs != Message.NEVER;
    }

    /** Returns whether the node ended the stream, as opposed to a reset. */
    boolean wasClosedByNode() {
        return closedByNode;
    }

    /** Queues a packet for the next {@link #exchange}. */
    void send(MqttMessage packet) {
        if (!mute) {
            codec.writeOutbound(packet);
            codec.outboundMessages().forEach(bytes -> unsent.writeBytes((ByteBuf) bytes));
            codec.releaseOutbound();
        }
    }

    void publish(Message message, int packetId, boolean duplicate) {
        send(new MqttPublishMessage(
                new MqttFixedHeader(
                        MqttMessageType.PUBLISH, duplicate, MqttQoS.valueOf(message.qos), message.retained, 0),
                new MqttPublishVariableHeader(message.name, packetId),
                Unpooled.wrappedBuffer(message.payload.getBytes(UTF_8))));
    }

    /** Sends a PUBACK, PUBREC, PUBREL or PUBCOMP. */
    void reply(MqttMessageType type, int packetId) {
        MqttQoS flags = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        send(new MqttMessage(
                new MqttFixedHeader(type, false, flags, false, 0), MqttMessageIdVariableHeader.from(packetId)));
    }

    /** Writes the queued packets, and returns those that have arrived. Closes the link if the connection has ended. */
    List<MqttMessage> exchange() {
        try {
            if (isOpen() && socket.finishConnect()) {
                transfer();
            }
        } catch (IOException e) {
            close();
        }
        List<MqttMessage> packets = new ArrayList<>();
        for (MqttMessage packet = codec.readInbound(); packet != null; packet = codec.readInbound()) {
            if (packet.decoderResult().isFailure()) {
                throw new Violation("a node sends valid MQTT", machine + ": " + packet.decoderResult());
            }
            packets.add(packet);
        }
        return deaf ? List.of() : packets;
    }

    private void transfer() throws IOException {
        unsent.skipBytes(socket.write(unsent.nioBuffer())).discardReadBytes();
        key.interestOps(SelectionKey.OP_READ | (unsent.isReadable() ? SelectionKey.OP_WRITE : 0));
        int count;
        while ((count = socket.read(input.clear())) > 0) {
            codec.writeInbound(Unpooled.copiedBuffer(input.flip()));
        }
        if (count < 0) {
            closedByNode = true;
            close();
        }
    }

    /** Stops using the connection without closing it, like a device that loses power. */
    void freeze() {
        key.cancel();
    }

    void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return "the connection to " + machine + " from " + openedMs + " ms";
    }
}
