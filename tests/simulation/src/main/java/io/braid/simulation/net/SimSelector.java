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

    /**
     * Kafka's clients poll continuously during some outages. After this many polls without an event, each further poll
     * waits for an event or for at least {@link #SPIN_PAUSE_MS}.
     */
    private static final int SPIN_POLLS = 8;

    private static final long SPIN_PAUSE_MS = 20;

    private final List<Key> keys = new ArrayList<>();
    private final Set<SelectionKey> selected = new LinkedHashSet<>();
    private SimThread waiter;
    private boolean woken;
    private int polls;
    private int idlePolls;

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
        return poll(0);
    }

    @Override
    public int select() {
        return select(0);
    }

    @Override
    public int select(long ms) {
        return poll(ms == 0 ? Long.MAX_VALUE : ms);
    }

    private int poll(long timeoutMs) {
        Thread caller = Thread.currentThread();
        boolean spins = idlePolls >= SPIN_POLLS && isKafkaThread(caller.getName());
        long waitMs = spins ? Math.max(timeoutMs, SPIN_PAUSE_MS) : timeoutMs;
        int ready = collect();
        boolean waits = waitMs > 0 && ready == 0 && !woken && !caller.isInterrupted();
        if (waits || ++polls > POLLS_PER_TURN) {
            block(waits ? TimeUnit.MILLISECONDS.toNanos(waitMs) : 0);
            ready = collect();
        }
        idlePolls = ready == 0 ? idlePolls + 1 : 0;
        woken = false;
        return ready;
    }

    private static boolean isKafkaThread(String name) {
        return name.startsWith("kafka-") || name.startsWith("consumer_background");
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
        if (!cancelledKeys().isEmpty()) {
            for (SelectionKey cancelled : cancelledKeys()) {
                keys.remove(cancelled);
                selected.remove(cancelled);
                deregister((Key) cancelled);
            }
            cancelledKeys().clear();
        }
        int count = 0;
        for (int i = 0; i < keys.size(); i++) {
            Key key = keys.get(i);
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
