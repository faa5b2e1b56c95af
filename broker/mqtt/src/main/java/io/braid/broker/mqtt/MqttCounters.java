package io.braid.broker.mqtt;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The metrics of a node's MQTT listener. Thread-safe. */
public final class MqttCounters {
    public final LongAdder connections = new LongAdder();
    public final LongAdder subscriptions = new LongAdder();

    /** The sessions of the entire cluster at this node's last sweep. */
    public final AtomicLong sessions = new AtomicLong();

    public final LongAdder stored = new LongAdder();
    public final LongAdder rejected = new LongAdder();
    public final LongAdder sent = new LongAdder();
    public final LongAdder dropped = new LongAdder();
    public final LongAdder overtaken = new LongAdder();
    public final LongAdder wills = new LongAdder();
    public final LongAdder rejectedClients = new LongAdder();

    MqttCounters() {}
}
