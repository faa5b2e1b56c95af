package io.braid.simulation.net;

import io.braid.simulation.kernel.SimThread;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A level-triggered selector whose waits take simulated time. */
final class SimSelector extends AbstractSelector {
    /** A thread that polls this often without waiting lets other threads run. */
    private static final int POLLS_PER_TURN = 16;

    /** Kafka's producer polls continuously during some outages. It then pauses for this time, or until an event. */
    private static final long SPIN_PAUSE_NS = 10_000_000;

    private final List<Key> keys = new ArrayList<>();
    private final Set<SelectionKey> selected = new LinkedHashSet<>();
    private SimThread waiter;
    private boolean woken;
    private int polls;

    /** A simulated channel. */
    interface Source {
        int readyOps();

        /** Sets the listener for changes of {@link #readyOps}. */
        void onChange(Runnable listener);
    }

    SimSelector(SelectorProvider provider) {
        super(provider);
    }

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int ops, Object attachment) {
        Key key = new Key(channel);
        key.attach(attachment);
        keys.add(key);
        ((Source) channel).onChange(key::signal);
        return key.interestOps(ops);
    }

    @Override
    public Set<SelectionKey> keys() {
        return new LinkedHashSet<>(keys);
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        return selected;
    }

    @Override
    public int selectNow() {
        if (++polls > POLLS_PER_TURN) {
            boolean spins =
                    !woken && collect() == 0 && Thread.currentThread().getName().startsWith("kafka-producer");
            block(spins ? SPIN_PAUSE_NS : 0);
        }
        woken = false;
        return collect();
    }

    @Override
    public int select() {
        return select(0);
    }

    @Override
    public int select(long ms) {
        if (!woken && collect() == 0 && !Thread.currentThread().isInterrupted()) {
            block(ms == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(ms));
        }
        return selectNow();
    }

    @Override
    public Selector wakeup() {
        woken = true;
        if (waiter != null) {
            waiter.wake();
        }
        return this;
    }

    @Override
    protected void implCloseSelector() {
        wakeup();
    }

    private void block(long ns) {
        polls = 0;
        waiter = SimThread.current();
        waiter.block(ns);
        waiter = null;
    }

    private int collect() {
        for (SelectionKey cancelled : cancelledKeys()) {
            keys.remove(cancelled);
            selected.remove(cancelled);
            deregister((Key) cancelled);
        }
        cancelledKeys().clear();
        int count = 0;
        for (Key key : keys) {
            key.ready = key.due();
            if (key.ready != 0) {
                selected.add(key);
                count++;
            }
        }
        return count;
    }

    private final class Key extends AbstractSelectionKey {
        private final SelectableChannel channel;
        private final Source source;
        private int interest;
        private int ready;

        Key(SelectableChannel channel) {
            this.channel = channel;
            this.source = (Source) channel;
        }

        int due() {
            return source.readyOps() & interest;
        }

        void signal() {
            if (waiter != null && isValid() && due() != 0) {
                waiter.wake();
            }
        }

        @Override
        public SelectableChannel channel() {
            return channel;
        }

        @Override
        public Selector selector() {
            return SimSelector.this;
        }

        @Override
        public int interestOps() {
            return interest;
        }

        @Override
        public SelectionKey interestOps(int ops) {
            interest = ops;
            return this;
        }

        @Override
        public int readyOps() {
            return ready;
        }
    }
}
