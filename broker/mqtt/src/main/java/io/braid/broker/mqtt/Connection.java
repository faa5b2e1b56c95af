package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttKeys;
import io.braid.protocol.network.HandshakeTurn;
import io.braid.protocol.network.SharedBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnacceptableProtocolVersionException;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;

/**
 * Serves the packets of one client. CONNECT, PUBLISH, SUBSCRIBE and UNSUBSCRIBE take effect in their order, and the other packets
 * overtake them. After its input has ended, a connection finishes that work, and then releases its session. Owned by its event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each failure closes the connection
final class Connection extends ChannelInboundHandlerAdapter {
    private static final long CONNECT_TIMEOUT_MS = 10_000;

    /** The time for a client to read its last packet. Closing a socket with unread input could discard that packet. */
    private static final long LINGER_MS = 1_000;

    /** The connection stops reading while this much input waits. */
    private static final int MAX_WAITING_BYTES = 1 << 20;

    private static final int TLS_BYTES = 3 << 10;
    private static final int PACKET_BYTES = 300;

    /** The factor by which decoded properties and filters can exceed their bytes. */
    private static final int EXPANSION = 32;

    private static final int DISCONNECT_NORMALLY = 0;

    final Worker worker;
    final Lease lease;
    final Output output;
    private final Channel channel;
    private final ArrayDeque<MqttMessage> waiting = new ArrayDeque<>(1);
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    /** See {@link Logins#login}. */
    String foreignOrigin;

    // These fields are null until CONNECT has been decoded or authenticated.
    Packets packets;
    String clientId;
    Access access;
    Session session;
    Publisher publisher;
    Outbox outbox;
    SessionSubscriptions subscriptions;

    /** Whether the client has received a successful CONNACK. */
    private boolean accepted;

    /** Whether a packet is being processed, for which the next must wait. */
    private boolean busy;

    /** Whether the session may have messages for its client, which a mere publisher never has. */
    private boolean receives;

    private boolean inputEnded;
    private boolean rejected;
    private boolean finishing;
    private boolean awake;
    private boolean reading = true;
    private long decodedPackets;
    private long heardPackets;
    private long waitingBytes;
    private long silenceLimitMs = CONNECT_TIMEOUT_MS;
    private long heardMs;

    Connection(Worker worker, Channel channel) {
        this.worker = worker;
        this.channel = channel;
        this.lease = new Lease(worker.services.memory());
        this.output = new Output(channel, lease);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        heardMs = worker.runtime.monotonicMs();
        worker.add(this);
        worker.counters.connections.increment();
        lease.assign(SharedBudget.UNAUTHENTICATED);
    }

    /** Suspends the timeout while the TLS handshake is queued, because the client does not cause that delay. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == HandshakeTurn.QUEUED) {
            silenceLimitMs = 0;
        } else if (event == HandshakeTurn.STARTED) {
            silenceLimitMs = CONNECT_TIMEOUT_MS;
            heardMs = worker.runtime.monotonicMs();
            lease.add(TLS_BYTES);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        MqttMessage packet = (MqttMessage) message;
        decodedPackets++;
        if (inputEnded) {
            ReferenceCountUtil.release(packet);
        } else if (packet.decoderResult().isFailure()) {
            onMalformed(packet);
        } else if (accepted && (!isOrdered(packet) || (waiting.isEmpty() && isDue(packet)))) {
            handle(packet);
        } else {
            waiting.add(packet);
            hold(heapBytes(packet));
            advance();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (decodedPackets > heardPackets) {
            heardPackets = decodedPackets;
            heardMs = worker.runtime.monotonicMs();
        }
        advance();
    }

    private void onMalformed(MqttMessage packet) {
        Throwable cause = packet.decoderResult().cause();
        // Netty reports a foreign protocol's name with the same class, but such a client expects no CONNACK.
        boolean version = cause instanceof MqttUnacceptableProtocolVersionException
                && !cause.getMessage().contains("match");
        if (packets == null
                && waiting.isEmpty()
                && (version || packet.variableHeader() instanceof MqttConnectVariableHeader)) {
            packets = new Packets(
                    packet.variableHeader() instanceof MqttConnectVariableHeader header && header.version() == 5,
                    MqttProperties.NO_PROPERTIES);
        }
        Reason reason = version && !accepted ? Reason.UNSUPPORTED_VERSION : Reason.MALFORMED;
        close(reason.because("cannot decode a packet: " + cause.getMessage()));
    }

    private static boolean isOrdered(MqttMessage packet) {
        return packet instanceof MqttPublishMessage
                || packet instanceof MqttSubscribeMessage
                || packet instanceof MqttUnsubscribeMessage;
    }

    /** A change of the subscriptions waits for the client's earlier messages. */
    private boolean isDue(MqttMessage packet) {
        return !busy && (!accepted || packet instanceof MqttPublishMessage || !isOrdered(packet) || publisher.isIdle());
    }

    private static long heapBytes(MqttMessage packet) {
        int payload =
                packet instanceof MqttPublishMessage publish ? publish.content().readableBytes() : 0;
        return PACKET_BYTES + payload + (long) EXPANSION * (packet.fixedHeader().remainingLength() - payload);
    }

    /** Accounts for input that is not finished yet, or that is if the number is negative. */
    void hold(long bytes) {
        waitingBytes += bytes;
        lease.add(bytes);
    }

    /** Does all work that no longer has to wait. */
    void advance() {
        while (!waiting.isEmpty() && isDue(waiting.peek())) {
            MqttMessage packet = waiting.remove();
            hold(-heapBytes(packet));
            handle(packet);
        }
        if (accepted) {
            publisher.advance();
        }
        if (inputEnded && !finishing && !busy && waiting.isEmpty() && (!accepted || publisher.isIdle())) {
            finish();
        }
        regulateInput();
    }

    private void regulateInput() {
        boolean reads = inputEnded || (!isBackedUp() && !output.isBlocked());
        if (reading != reads) {
            reading = reads;
            channel.config().setAutoRead(reads);
        }
    }

    private boolean isBackedUp() {
        return waitingBytes > (accepted && !lease.isOver() ? MAX_WAITING_BYTES : 0);
    }

    private void handle(MqttMessage packet) {
        try {
            MqttMessageType type = packet.fixedHeader().messageType();
            if (accepted == (type == MqttMessageType.CONNECT)) {
                throw Reason.PROTOCOL_ERROR.because("a connection must start with CONNECT, and have only one");
            }
            switch (type) {
                case CONNECT -> await(connect((MqttConnectMessage) packet));
                case PUBLISH -> publisher.onPublish((MqttPublishMessage) packet);
                case PUBREL -> publisher.onRelease(((MqttMessageIdVariableHeader) packet.variableHeader()).messageId());
                case PUBACK, PUBREC, PUBCOMP ->
                    outbox.onReply(type, (MqttMessageIdVariableHeader) packet.variableHeader());
                case SUBSCRIBE -> {
                    receives = true;
                    await(subscriptions.subscribe((MqttSubscribeMessage) packet));
                }
                case UNSUBSCRIBE -> await(subscriptions.unsubscribe((MqttUnsubscribeMessage) packet));
                case PINGREQ -> send(MqttMessage.PINGRESP);
                case DISCONNECT -> onDisconnect(packet);
                default -> throw Reason.PROTOCOL_ERROR.because("the broker does not accept " + type);
            }
        } catch (RuntimeException e) {
            fail(Rejection.of(e));
        } finally {
            ReferenceCountUtil.release(packet);
        }
    }

    private void await(CompletableFuture<?> work) {
        busy = true;
        work.whenComplete((done, failure) -> {
            if (failure != null) {
                fail(Rejection.of(failure));
            }
            busy = false;
            wake();
        });
    }

    private CompletableFuture<?> connect(MqttConnectMessage packet) {
        MqttConnectVariableHeader header = packet.variableHeader();
        packets = new Packets(header.version() == 5, header.properties());
        ConnectRequest request = new ConnectRequest(packet, worker.server.values, worker.runtime);
        clientId = request.clientId;
        silenceLimitMs = 0;
        long heldBytes = 2L * packet.fixedHeader().remainingLength() + packets.aliasBytes();
        if (!lease.tryAdd(heldBytes + request.willObjectBytes())) {
            throw lease.exhausted();
        }
        MqttServer server = worker.server;
        return worker.onLoop(server.logins.login(channel, packet.payload(), foreignOrigin))
                .thenCompose(granted -> {
                    access = granted;
                    lease.assign(access.holder());
                    return worker.onLoop(server.prepare());
                })
                .thenCompose(ready -> request.will(worker, access))
                .thenCompose(will -> {
                    if (!awaitsSession()) {
                        throw Reason.TAKEN_OVER.because("the connection has ended");
                    }
                    outbox = new Outbox(this, request.window);
                    subscriptions = new SessionSubscriptions(this);
                    session = new Session(this, access.owner() + "/" + clientId, request.expirySeconds, will);
                    return session.claim(header.isCleanSession());
                })
                .thenCompose(claimed -> subscriptions.resume(session.state().subscribed()))
                .thenRun(() -> {
                    publisher = new Publisher(this, session.state());
                    accepted = true;
                    receives = session.isResumed();
                    silenceLimitMs = 1_500L * request.keepAliveSeconds;
                    heardMs = worker.runtime.monotonicMs();
                    send(request.connAck(session.isResumed()));
                });
    }

    /** Returns whether the client still needs its session, because it is connected or has sent further packets. */
    boolean awaitsSession() {
        return !inputEnded || !waiting.isEmpty();
    }

    /** Returns a session's record with the current state of this connection. */
    SessionState contents(SessionState state) {
        return accepted ? state.withContents(subscriptions.snapshot(), publisher.snapshot()) : state;
    }

    private void onDisconnect(MqttMessage packet) {
        if (packet.variableHeader() instanceof MqttReasonCodeAndPropertiesVariableHeader header && packets.version5) {
            long expiry = Packets.number(header.properties(), MqttProperties.SESSION_EXPIRY_INTERVAL, -1);
            if (expiry > 0 && !session.isPersistent()) {
                throw Reason.PROTOCOL_ERROR.because(
                        "DISCONNECT cannot give an expiry interval to a session without one");
            }
            long limit = worker.server.values.get(MqttKeys.MAX_SESSION_EXPIRY_SECONDS);
            session.onDisconnect(
                    header.reasonCode() != DISCONNECT_NORMALLY,
                    expiry < 0 ? OptionalLong.empty() : OptionalLong.of(Math.min(expiry, limit)));
        } else {
            session.onDisconnect(false, OptionalLong.empty());
        }
        inputEnded = true;
    }

    boolean acceptsInput() {
        return !inputEnded;
    }

    long decodedPackets() {
        return decodedPackets;
    }

    /** Returns whether messages may be sent now. */
    boolean isWritable() {
        return accepted && !inputEnded && channel.isWritable();
    }

    /** Writes a packet, which leaves with the others of this pass of the loop. */
    void send(MqttMessage packet) {
        if (!rejected) {
            output.write(packet);
            wake();
        }
    }

    void reply(MqttMessageType type, int packetId) {
        if (!rejected) {
            Packets.writeReply(output.buffer(Integer.BYTES), type, packetId);
            wake();
        }
    }

    /** Writes a message during {@link #run}. Returns false if it is too large for the client. */
    boolean send(Delivery delivery, long nowMs) {
        return packets.writePublish(output.buffer(delivery.message.heapBytes()), delivery, nowMs);
    }

    /** Continues all work of this connection after the current pass of the loop. */
    void wake() {
        if (!awake) {
            awake = true;
            worker.post(this::run);
        }
    }

    private void run() {
        awake = false;
        try {
            advance();
            if (receives && accepted && !inputEnded) {
                outbox.transmit();
                subscriptions.read();
            }
        } catch (RuntimeException e) {
            fail(Rejection.of(e));
        }
        output.flush();
        regulateInput();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            output.onWritable();
            wake();
        }
    }

    /** Runs once per second. */
    void onTick(long nowMs, boolean aclsChanged) {
        if (inputEnded) {
            return;
        }
        try {
            heardMs = isBackedUp() ? nowMs : heardMs;
            if (silenceLimitMs > 0 && nowMs - heardMs > silenceLimitMs) {
                throw Reason.KEEP_ALIVE_TIMEOUT.because("the client has sent no packet for " + silenceLimitMs + " ms");
            }
            if (accepted) {
                if (!access.identity().valid().getAsBoolean()) {
                    throw Reason.NOT_AUTHORIZED.because(
                            "the credentials have expired or were revoked; reconnect with new ones");
                }
                if (aclsChanged) {
                    subscriptions.authorize();
                }
                outbox.onTick();
                subscriptions.onTick();
                session.checkpoint();
            }
            output.measure();
            lease.trim();
        } catch (RuntimeException e) {
            close(Rejection.of(e));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException && !(cause instanceof SSLException)) {
            channel.close();
        } else if (cause instanceof DecoderException
                || cause instanceof SSLException
                || cause instanceof WebSocketHandshakeException) {
            close(Reason.MALFORMED.because(String.valueOf(cause.getMessage())));
        } else {
            close(Rejection.of(cause));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        worker.counters.connections.decrement();
        inputEnded = true;
        advance();
    }

    /** Ends the connection, unless the client has already done so. */
    void close(Rejection cause) {
        if (!inputEnded) {
            fail(cause);
        }
    }

    /** Like {@link #close}, but also discards the waiting packets of a client that has left. */
    void fail(Rejection cause) {
        for (MqttMessage packet = waiting.poll(); packet != null; packet = waiting.poll()) {
            hold(-heapBytes(packet));
            ReferenceCountUtil.release(packet);
        }
        if (accepted) {
            publisher.dropUnacknowledged();
        }
        if (!rejected && channel.isActive()) {
            report(cause);
            Optional.ofNullable(packets)
                    .flatMap(known -> known.farewell(cause, accepted))
                    .ifPresent(this::send);
            output.flush();
            worker.after(accepted && packets.version5 ? LINGER_MS : 0, channel::close);
        }
        rejected = true;
        inputEnded = true;
        wake();
    }

    CompletableFuture<Void> closeAndAwait(Rejection cause) {
        close(cause);
        return finished;
    }

    private void report(Rejection cause) {
        if (cause.reason != Reason.TAKEN_OVER
                && cause.reason != Reason.SHUTTING_DOWN
                && cause.reason != Reason.KEEP_ALIVE_TIMEOUT) {
            worker.counters.rejectedClients.increment();
            warn(cause);
        }
    }

    void warn(Rejection cause) {
        worker.server.warn((clientId == null ? "" : clientId + " at ") + channel.remoteAddress(), cause);
    }

    /** A client that waits for the broker to close the socket after DISCONNECT knows that its session is stored. */
    private void finish() {
        finishing = true;
        (session == null ? Worker.done() : session.release()).thenRun(() -> {
            if (subscriptions != null) {
                subscriptions.close();
            }
            if (!rejected) {
                output.flush();
                channel.close();
            }
            lease.close();
            worker.connections.remove(this);
            finished.complete(null);
        });
    }
}
