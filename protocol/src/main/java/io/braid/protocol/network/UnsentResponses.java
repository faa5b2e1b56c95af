package io.braid.protocol.network;

import io.braid.protocol.runtime.NodeRuntime;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;

/**
 * Charges the encoded responses of one connection to the shared budget until the socket has accepted them. Records that are sent without a
 * copy are not included. Owned by the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class UnsentResponses {
    private static final int FREE_BYTES = 32 << 10;

    private final NodeRuntime runtime;
    private final ConnectionShare share;
    private long encodedBytes; // since the connection opened
    private long sentBytes; // a lower bound, since the connection opened
    private long progressNs;
    private long seenRejections;
    private volatile boolean charged;

    UnsentResponses(SharedBudget budget, ConnectionState connection) {
        this.runtime = connection.runtime();
        this.share = new ConnectionShare(budget, connection, FREE_BYTES);
    }

    String setting() {
        return share.budget().setting();
    }

    /**
     * Reserves room for the next response, and returns whether there was enough. A response larger than the limit is
     * charged only the limit, so it can be sent once no other connection holds any of the budget. This is acceptable
     * because handlers bound their responses, and necessary because a Fetch must always make progress.
     */
    boolean hasRoom(ChannelHandlerContext context, long bytes) {
        ChannelOutboundBuffer pending = context.channel().unsafe().outboundBuffer();
        onSent(encodedBytes - (pending == null ? 0 : pending.totalPendingWriteBytes()));
        return share.tryGrowTo(encodedBytes - sentBytes + Math.min(bytes, share.maxBytes()));
    }

    /** Charges a response before it is encoded. Returns false if it has to wait. */
    boolean tryAdd(ChannelHandlerContext context, long bytes) {
        if (!hasRoom(context, bytes)) {
            return false;
        }
        encodedBytes += bytes;
        if (!charged && share.isCharged()) {
            charged = true;
            seenRejections = share.budget().rejections();
            progressNs = runtime.nowNs();
        }
        return true;
    }

    /** Releases the charge of the response just written, once the socket accepts it. Does nothing if uncharged. */
    void onWritten(ChannelHandlerContext context) {
        if (charged) {
            long end = encodedBytes;
            context.write(Unpooled.EMPTY_BUFFER).addListener(done -> onSent(end));
        }
    }

    void onClosed() {
        onSent(encodedBytes);
        share.shrinkTo(0);
    }

    private void onSent(long total) {
        if (total > sentBytes) {
            sentBytes = total;
            if (charged) {
                share.shrinkTo(encodedBytes - sentBytes);
                charged = share.isCharged();
                progressNs = runtime.nowNs();
            }
        }
    }

    /** Returns whether the connection holds part of the budget. May be called on any thread. */
    boolean isCharged() {
        return charged;
    }

    /**
     * Returns whether the peer has not finished reading a response within the timeout, and other connections have
     * waited for the budget since the last call.
     */
    boolean blocksOthers(long timeoutNs, long nowNs) {
        long before = seenRejections;
        seenRejections = share.budget().rejections();
        return charged && seenRejections != before && nowNs - progressNs > timeoutNs;
    }
}
