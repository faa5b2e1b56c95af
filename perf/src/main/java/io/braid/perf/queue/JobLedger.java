package io.braid.perf.queue;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.Deliveries;

/** Numbers the jobs of one queue, and counts repeated and reordered deliveries. Thread-safe. */
final class JobLedger extends Deliveries {
    private final int[] nextWritten;
    private final int[] nextDelivered;
    private int written;
    private long outOfOrder;

    JobLedger(int streams) {
        nextWritten = new int[streams];
        nextDelivered = new int[streams];
    }

    synchronized Job next(int stream, long due) {
        return new Job(written++, stream, nextWritten[stream]++, due);
    }

    /** Records a delivery, and returns whether it is the job's first. */
    synchronized boolean onDelivered(Job job) {
        if (!add(job.number(), job.due())) {
            return false;
        }
        if (job.sequence() != nextDelivered[job.stream()]) {
            outOfOrder++;
        }
        nextDelivered[job.stream()] = job.sequence() + 1;
        return true;
    }

    synchronized long pending() {
        return written - count();
    }

    /** Adds the counts to a line, and returns whether the deliveries were correct. */
    synchronized boolean putInto(ResultLine line, boolean ordered) {
        line.put("duplicates", duplicates());
        if (ordered) {
            line.put("outOfOrder", outOfOrder);
        }
        return duplicates() == 0 && (!ordered || outOfOrder == 0);
    }
}
