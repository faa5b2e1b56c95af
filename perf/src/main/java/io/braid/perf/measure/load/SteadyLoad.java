package io.braid.perf.measure.load;

import io.braid.perf.measure.Driver;

/** Sends to a topic's partitions in turn at a fixed rate, for experiments with faults. One thread sends. */
public final class SteadyLoad {
    private final LoadProducer producer;
    private final String topic;
    private final int partitions;
    private final FixedSchedule schedule;
    private final byte[] value;
    private final Acknowledgments ledger;
    private int sent;

    /** Starts the schedule. */
    public SteadyLoad(LoadProducer producer, String topic, int partitions, int rate, int size) {
        this.producer = producer;
        this.topic = topic;
        this.partitions = partitions;
        schedule = new FixedSchedule(System.nanoTime(), rate);
        value = new byte[size];
        ledger = new Acknowledgments(schedule, System.currentTimeMillis(), partitions);
    }

    public Acknowledgments ledger() {
        return ledger;
    }

    /** Sends the records of the next seconds on the calling thread, and returns the total number sent. */
    public int sendFor(int seconds) {
        for (long left = seconds * schedule.recordsPerSecond(); left > 0; left--) {
            sendNext();
        }
        return sent;
    }

    /** Sends on another thread while the task runs, and then waits for the acknowledgments. */
    public Acknowledgments during(Driver.Task task) throws Exception {
        try (Driver sender = new Driver()) {
            sender.repeat("steady-load", number -> sendNext());
            task.run();
            sender.throwIfFailed();
        }
        producer.flush();
        return ledger;
    }

    private void sendNext() {
        int number = sent++;
        schedule.await(number);
        LoadProducer.Completion completion =
                (offset, failure) -> ledger.onCompletion(number, System.nanoTime(), failure == null);
        producer.send(topic, number % partitions, value, completion);
    }
}
