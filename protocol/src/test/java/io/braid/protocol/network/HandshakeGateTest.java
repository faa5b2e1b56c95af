package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class HandshakeGateTest {
    private final List<Runnable> turns = new ArrayList<>();
    private final HandshakeQueue line = new HandshakeQueue((task, delayNs) -> turns.add(task), System::nanoTime);
    private final List<Object> events = new ArrayList<>();

    private EmbeddedChannel connection() throws Exception {
        KeyManagerFactory none = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        none.init(null, null);
        SslContext context =
                SslContextBuilder.forServer(none).sslProvider(SslProvider.JDK).build();
        return new EmbeddedChannel(new HandshakeGate(line, () -> context), new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ignored, Object event) {
                events.add(event);
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext ignored, Throwable cause) {
                // there is no certificate
            }
        });
    }

    /**
     * Closes the channel. TLS fails without a certificate, and the channel rethrows that on close if its handlers were
     * already removed.
     */
    private static void end(EmbeddedChannel channel) {
        try {
            channel.finishAndReleaseAll();
        } catch (DecoderException e) {
            assertThat(e).hasCauseInstanceOf(SSLException.class);
        }
    }

    private static byte[] hello() throws Exception {
        SSLEngine client = SSLContext.getDefault().createSSLEngine("localhost", 1);
        client.setUseClientMode(true);
        ByteBuffer out = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), out);
        return java.util.Arrays.copyOf(out.array(), out.position());
    }

    /** Splits a message into TLS records of the given size. */
    private static ByteBuf inRecords(byte[] hello, int bytes) {
        ByteBuf records = Unpooled.buffer();
        for (int at = 5; at < hello.length; at += bytes) {
            int length = Math.min(bytes, hello.length - at);
            records.writeBytes(hello, 0, 3).writeShort(length).writeBytes(hello, at, length);
        }
        return records;
    }

    @Test
    void clientHelloIsCompleteAtItsLastByteRegardlessOfSplits() throws Exception {
        byte[] hello = hello();
        for (int recordBytes : new int[] {1, 3, 4, 5, 100, hello.length}) {
            ByteBuf records = inRecords(hello, recordBytes);
            for (int end = 0; end < records.readableBytes(); end++) {
                assertThat(ClientHello.isComplete(records.slice(0, end))).isFalse();
            }
            assertThat(ClientHello.isComplete(records)).isTrue();
            assertThat(ClientHello.isComplete(records.copy().writeByte(22))).isTrue();
        }
        assertThat(ClientHello.isComplete(Unpooled.wrappedBuffer(new byte[] {0})))
                .isTrue(); // no TLS
    }

    @Test
    void tlsStartsOnTheConnectionsTurn() throws Exception {
        EmbeddedChannel channel = connection();
        ByteBuf hello = Unpooled.wrappedBuffer(hello());
        ByteBuf begin = hello.readRetainedSlice(40);
        channel.writeInbound(begin);
        assertThat(turns).isEmpty();
        channel.writeInbound(hello);
        assertThat(events).containsExactly(HandshakeTurn.QUEUED);
        assertThat(channel.pipeline().get(SslHandler.class)).isNull();

        turns.remove(0).run();

        assertThat(events.subList(0, 2)).containsExactly(HandshakeTurn.QUEUED, HandshakeTurn.STARTED);
        assertThat(channel.<ByteBuf>readOutbound().getByte(0)).isEqualTo((byte) 22); // the response is a TLS record
        assertThat(begin.refCnt()).isZero();
        assertThat(hello.refCnt()).isZero();
        end(channel);
    }

    @Test
    void closingWhileQueuedReleasesEverything() throws Exception {
        EmbeddedChannel channel = connection();
        ByteBuf hello = Unpooled.wrappedBuffer(hello());
        channel.writeInbound(hello);
        assertThat(line.size()).isEqualTo(1);

        channel.finishAndReleaseAll();

        assertThat(line.size()).isZero();
        turns.remove(0).run();
        assertThat(turns).isEmpty();
        assertThat(events).containsExactly(HandshakeTurn.QUEUED);
    }

    @Test
    void oversizedClientHelloPausesReading() throws Exception {
        EmbeddedChannel channel = connection();
        byte[] part = new byte[HandshakeGate.MAX_HELLO_BYTES / 2];
        part[0] = 22;
        part[3] = 0x7f; // the length of the record
        channel.writeInbound(Unpooled.wrappedBuffer(part));
        assertThat(channel.config().isAutoRead()).isTrue();
        channel.writeInbound(Unpooled.wrappedBuffer(part));
        assertThat(channel.config().isAutoRead()).isFalse();
        assertThat(line.size()).isEqualTo(1);

        turns.remove(0).run();
        assertThat(channel.config().isAutoRead()).isTrue();
        end(channel);
    }
}
