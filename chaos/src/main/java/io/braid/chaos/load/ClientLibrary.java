package io.braid.chaos.load;

import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadProducer;

/**
 * Creates the clients of a run, with safe settings and timeouts of a few seconds so that a short run exercises them.
 */
interface ClientLibrary {

    /** Creates an idempotent producer with acks=all, unless the plan overrides these settings. */
    LoadProducer producer(LoadPlan plan, String name);

    /** Creates a consumer with manual assignment and, unless it scans, no offset reset policy. */
    LoadConsumer reader(LoadPlan plan, String name);

    /**
     * Creates a group member that starts at the earliest offset if none is committed.
     *
     * @param protocol classic or consumer
     * @param leaves whether the member leaves the group on close; otherwise its session expires
     */
    LoadConsumer member(LoadPlan plan, String name, String group, String protocol, boolean leaves);
}
