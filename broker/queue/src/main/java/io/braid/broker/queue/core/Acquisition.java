package io.braid.broker.queue.core;

import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueDelivery;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The records that a fetch has locked in one queue, before they are read. See {@code QueueDelivery.Delivery}. */
public record Acquisition(
        Errors error, String message, List<AcquiredRange> ranges, QueueDelivery.Availability availability) {
    static final Acquisition SKIPPED = of(List.of(), QueueDelivery.Availability.READY);

    static final Acquisition IDLE = of(List.of(), QueueDelivery.Availability.IDLE);
    static final Acquisition READING = of(List.of(), QueueDelivery.Availability.READING);

    static Acquisition of(List<AcquiredRange> ranges, QueueDelivery.Availability availability) {
        return new Acquisition(Errors.NONE, "", ranges, availability);
    }

    public static Acquisition failed(Errors error, String message) {
        return new Acquisition(error, message, List.of(), QueueDelivery.Availability.READY);
    }
}
