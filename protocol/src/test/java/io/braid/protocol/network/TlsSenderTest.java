package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.records.FetchedRecords.FileRange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fake peer replaces TLS and the socket, and accepts flushed data when the test allows it. */
@SuppressWarnings("FutureReturnValueIgnored") // the tests check the received data instead
class TlsSenderTest {
    private static final int SLICE = TlsSender.SLICE_BYTES;

    private final byte[] content = new byte[20 * SLICE];
    private final Peer peer = new Peer();
    private final EmbeddedChannel channel = new EmbeddedChannel(peer, new TlsSender());
    private CountedFile file;

    private static final class Peer extends ChannelOutboundHandlerAdapter {
        final ByteArrayOutputStream got = new ByteArrayOutputStream();
        final List<ChannelPromise> written = new ArrayList<>();
        final List<ChannelPromise> flushed = new ArrayList<>();
        boolean keepsUp;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            got.writeBytes(ByteBufUtil.getBytes((ByteBuf) message));
            ((ByteBuf) message).release();
            written.add(promise);
        }

        @Override
        public void flush(ChannelHandlerContext context) {
            flushed.addAll(written);
            written.clear();
            if (keepsUp) {
                take();
            }
        }

        void take() {
            List<ChannelPromise> taken = List.copyOf(flushed);
            flushed.clear();
            taken.forEach(ChannelPromise::trySuccess);
        }
    }

    @BeforeEach
    void makeFile(@TempDir Path directory) throws IOException {
        new Random(1).nextBytes(content);
        file = new CountedFile(Files.write(directory.resolve("segment"), content));
        channel.config().setMessageSizeEstimator(FrameWriter.SIZES);
    }

    private Object range(int from, int length) {
        file.retain();
        return new FileRangeRegion(new FileRange(file, from, length));
    }

    private ByteBuf buffer(int from, int length) {
        return Unpooled.copiedBuffer(content, from, length);
    }

    private void takeAll() {
        do {
            peer.take();
            channel.runPendingTasks();
        } while (!peer.flushed.isEmpty() || channel.hasPendingTasks());
    }

    @Test
    void peerThatReadsNothingCostsOneSliceRegardlessOfResponseSize() {
        ChannelFuture sent = channel.writeAndFlush(range(0, content.length));
        channel.flush();

        assertThat(peer.got.size()).isEqualTo(SLICE);
        assertThat(channel.isWritable()).isFalse();
        assertThat(sent.isDone()).isFalse();

        takeAll();
        assertThat(peer.got.toByteArray()).isEqualTo(content);
        assertThat(sent.isSuccess()).isTrue();
        assertThat(channel.isWritable()).isTrue();
        assertThat(file.references()).isZero();
    }

    @Test
    void senderYieldsTheEventLoopEvenIfThePeerKeepsUp() {
        peer.keepsUp = true;

        channel.pipeline().writeAndFlush(range(0, content.length));

        assertThat(peer.got.size()).isBetween(SLICE, content.length / 2);
        takeAll();
        assertThat(peer.got.toByteArray()).isEqualTo(content);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void piecesOfAnyKindAndSizeArriveInOrder(int seed) {
        Random random = new Random(seed);
        List<ByteBuf> buffers = new ArrayList<>();
        for (int at = 0; at < content.length; ) {
            int length = Math.min(content.length - at, random.nextInt(random.nextInt(4) == 0 ? 3 * SLICE : 100));
            if (random.nextBoolean()) {
                buffers.add(buffer(at, length));
                channel.write(buffers.get(buffers.size() - 1));
            } else {
                channel.write(range(at, length));
            }
            at += length;
            peer.keepsUp = random.nextBoolean();
            if (random.nextBoolean()) {
                channel.flush();
                peer.take();
            }
        }
        channel.flush();
        takeAll();

        assertThat(peer.got.toByteArray()).isEqualTo(content);
        assertThat(buffers).allMatch(buffer -> buffer.refCnt() == 0 || buffer.capacity() == 0);
        assertThat(file.references()).isZero();
    }

    @Test
    void writeFromWritabilityCallbackIsOrderedAfterQueuedData() {
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelWritabilityChanged(ChannelHandlerContext context) {
                if (context.channel().isWritable()) {
                    context.writeAndFlush(buffer(SLICE + 10, 10));
                }
            }
        });

        channel.writeAndFlush(buffer(0, SLICE + 10));
        takeAll();

        assertThat(peer.got.toByteArray()).isEqualTo(Arrays.copyOf(content, SLICE + 20));
    }

    @Test
    void queuedDataIsReleasedWithTheConnection() {
        ByteBuf waiting = buffer(0, 10);
        channel.write(range(0, content.length));
        ChannelFuture sent = channel.writeAndFlush(waiting);

        channel.close();

        assertThat(sent.cause()).isInstanceOf(IOException.class);
        assertThat(waiting.refCnt()).isZero();
        assertThat(file.references()).isZero();
    }

    @Test
    void truncatedFileClosesTheConnection() {
        channel.writeAndFlush(range(content.length - 10, 20));

        assertThat(channel.isOpen()).isFalse();
        assertThatThrownBy(channel::checkException).isInstanceOf(IOException.class);
        assertThat(file.references()).isZero();
    }
}
