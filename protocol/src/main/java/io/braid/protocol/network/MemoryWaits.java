package io.braid.protocol.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.TimeUnit;

/**
 * Defers the work of one {@link ServerConnection} for which there is no memory yet, and resumes it later.
 *
 * <p>If one of the {@link ClientBudgets} has no room, the connection must wait to receive a frame, decode it or encode
 * a response. Budgets do not notify their waiters, so a timer retries. {@link InFlightBytes} does notify them, so
 * waiting for that limit needs no timer. Owned by the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a retry on a closed connection does nothing
final class MemoryWaits {
    private static final int RETRY_MS = 20;

    /** The operations that are resumed once there is memory. */
    interface Connection {
        /** Decodes and handles a deferred frame. The buffer is borrowed. */
        void onDeferredFrame(ByteBuf buffer, int index, int length, int chargedBytes);

        /** Writes the responses that are ready. */
        void writeReady();

        /** Resumes reading, unless something else still prevents it. */
        void continueReading();

        /** Runs the action on the event loop, never within this call. May be called on any thread. */
        void later(Runnable action);
    }

    /** A complete frame that is waiting for room to be decoded. Holds a reference to the buffer. */
    private record DeferredFrame(ByteBuf buffer, int index, int length, int chargedBytes) {}

    private final Connection connection;
    private final ChannelHandlerContext context;
    private final InFlightBytes inFlight;
    private final RequestMemory requestMemory;
    private final UnsentResponses unsent;

    private DeferredFrame deferred; // null if there is none
    private int waitingResponseBytes; // the size of the next response if it is waiting for room, otherwise 0
    private boolean retryScheduled;
    private boolean waitsForInFlightLimit;
    private boolean closed;

    MemoryWaits(
            Connection connection,
            ChannelHandlerContext context,
            InFlightBytes inFlight,
            RequestMemory requestMemory,
            UnsentResponses unsent) {
        this.connection = connection;
        this.context = context;
        this.inFlight = inFlight;
        this.requestMemory = requestMemory;
        this.unsent = unsent;
    }

    /** Returns whether anything is waiting for a budget, in which case no new frame may be started. */
    boolean waitsForBudget() {
        return retryScheduled;
    }

    /** Returns whether the shared in-flight limit allows a new frame. If not, reading resumes once it does. */
    boolean belowInFlightLimit() {
        if (!inFlight.full()) {
            return true;
        }
        if (!waitsForInFlightLimit) {
            waitsForInFlightLimit = true;
            inFlight.whenFree(() -> connection.later(() -> {
                waitsForInFlightLimit = false;
                connection.continueReading();
            }));
        }
        return false;
    }

    /**
     * Charges a frame to the budget before it is received. If there is no room, schedules a retry and returns false.
     */
    boolean tryReceive(int frameBytes) {
        if (requestMemory.tryReceive(frameBytes)) {
            return true;
        }
        scheduleRetry();
        return false;
    }

    /** Retains a frame until there is room for its decoded request. */
    void deferDecoding(ByteBuf buffer, int index, int length, int chargedBytes) {
        deferred = new DeferredFrame(buffer.retain(), index, length, chargedBytes);
        scheduleRetry();
    }

    /** Charges a response before it is encoded. If this returns false, the caller must {@link #scheduleRetry}. */
    boolean tryChargeResponse(int bytes) {
        boolean charged = unsent.tryAdd(context, bytes);
        waitingResponseBytes = charged ? 0 : bytes;
        return charged;
    }

    /** Returns whether the next response is known not to fit yet. This is cheaper than measuring it again. */
    boolean responseStillWaits() {
        if (waitingResponseBytes > 0 && !unsent.hasRoom(context, waitingResponseBytes)) {
            scheduleRetry();
            return true;
        }
        return false;
    }

    void scheduleRetry() {
        if (!retryScheduled) {
            retryScheduled = true;
            context.executor().schedule(this::retry, RETRY_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void retry() {
        retryScheduled = false;
        if (closed) {
            return;
        }
        if (deferred != null) {
            retryDecoding();
        }
        if (waitingResponseBytes > 0) {
            connection.writeReady();
        }
        connection.continueReading();
    }

    private void retryDecoding() {
        if (!requestMemory.tryDecode()) {
            scheduleRetry();
            return;
        }
        DeferredFrame frame = deferred;
        deferred = null;
        try {
            connection.onDeferredFrame(frame.buffer(), frame.index(), frame.length(), frame.chargedBytes());
        } finally {
            frame.buffer().release();
        }
    }

    /** Releases the deferred frame, and the charge of any frame that has not become a request. */
    void dropIncoming() {
        if (deferred != null) {
            deferred.buffer().release();
            inFlight.release(deferred.chargedBytes());
            deferred = null;
        }
        requestMemory.dropIncoming();
    }

    /** Stops retrying. */
    void onClosed() {
        closed = true;
    }
}
