package io.braid.simulation.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;

/** The {@link Socket} methods that Netty and kafka-clients call on a channel. Options have no effect. */
@SuppressWarnings("UnsynchronizedOverridesSynchronized")
final class SocketView extends Socket {
    private static final int BUFFER_BYTES = 128 << 10;
    private final SimSocket channel;

    SocketView(SimSocket channel) {
        this.channel = channel;
    }

    @Override
    public SocketAddress getLocalSocketAddress() {
        return channel.local;
    }

    @Override
    public SocketAddress getRemoteSocketAddress() {
        return channel.remote;
    }

    @Override
    public InetAddress getInetAddress() {
        return channel.remote == null ? null : channel.remote.getAddress();
    }

    @Override
    public boolean isInputShutdown() {
        return channel.inputShutdown;
    }

    @Override
    public boolean isOutputShutdown() {
        return channel.outputShutdown;
    }

    @Override
    public int getSendBufferSize() {
        return BUFFER_BYTES;
    }

    @Override
    public int getReceiveBufferSize() {
        return BUFFER_BYTES;
    }

    @Override
    public int getSoLinger() {
        return -1;
    }

    @Override
    public int getSoTimeout() {
        return 0;
    }

    @Override
    public void setSendBufferSize(int bytes) {}

    @Override
    public void setReceiveBufferSize(int bytes) {}

    @Override
    public void setTcpNoDelay(boolean on) {}

    @Override
    public void setKeepAlive(boolean on) {}

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
