package io.braid.simulation.net;

import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;

/** Opens sockets on the host of the calling process. It is also the default provider of a simulation JVM. */
public final class SimTransport extends SelectorProvider {
    @Override
    public AbstractSelector openSelector() {
        return new SimSelector(this);
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() {
        return new SimListener(this, Host.current());
    }

    @Override
    public SocketChannel openSocketChannel() {
        return new SimSocket(this, Host.current());
    }

    @Override
    public DatagramChannel openDatagramChannel() {
        throw new UnsupportedOperationException("UDP is not simulated");
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) {
        return openDatagramChannel();
    }

    @Override
    public Pipe openPipe() {
        throw new UnsupportedOperationException("pipes are not simulated");
    }
}
