package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.writer.Append;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Reads and conditionally writes the records of sessions. Owned by its worker's loop. */
final class SessionStore {
    /** The expiry interval of a session that never expires. */
    static final long FOREVER = 0xFFFF_FFFFL;

    private static final byte FORMAT = 0;

    /**
     * The latest record of a key.
     *
     * @param endOffset the offset below which the key has no later record
     */
    record Stored(String key, KeyVersion version, Optional<SessionState> state, long endOffset) {}

    private final Worker worker;

    SessionStore(Worker worker) {
        this.worker = worker;
    }

    static byte[] encode(SessionState state) {
        ByteWriter out = new ByteWriter();
        out.writeByte(FORMAT);
        MqttSessionCodecs.writeSessionState(out, state);
        return out.toByteArray();
    }

    /** Returns empty for a tombstone, and for a value that no broker has written. */
    static Optional<SessionState> decode(byte[] value) {
        if (value == null || value.length == 0 || value[0] != FORMAT) {
            return Optional.empty();
        }
        try {
            return Optional.of(MqttSessionCodecs.readSessionState(new ByteReader(value, 1, value.length - 1)));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    /** Returns {@link SessionState#writer} without decoding the rest, or 0. */
    static long writerOf(ByteBuffer value) {
        return value == null || value.remaining() <= Long.BYTES ? 0 : value.getLong(value.position() + 1);
    }

    static boolean isExpired(SessionState state, long nowMs) {
        return !state.connected()
                && state.expirySeconds() != FOREVER
                && (state.expirySeconds() == 0 || nowMs >= state.sinceMs() + 1000 * state.expirySeconds());
    }

    /** Returns the time at which the will of an offline session is due. */
    static long willDueMs(SessionState state) {
        long seconds = Math.min(state.will().orElseThrow().delaySeconds(), state.expirySeconds());
        return seconds == 0 ? 0 : state.sinceMs() + 1000 * seconds;
    }

    CompletableFuture<Stored> load(String key) {
        return worker.latest
                .read(MqttTopicNames.SESSIONS, Utils.utf8(key))
                .thenApply(page -> new Stored(
                        key,
                        page.version().orElseThrow(),
                        page.records().stream().findFirst().flatMap(record -> decode(record.value())),
                        page.lastStableOffset()));
    }

    /** Replaces or deletes a record. After a failure, the write may still have happened. */
    CompletableFuture<Stored> write(Stored old, Optional<SessionState> state) {
        return Worker.attempt(() -> {
            TopicImage topic = worker.topic(MqttTopicNames.SESSIONS);
            byte[] key = Utils.utf8(old.key());
            long nowMs = worker.runtime.wallMs();
            SimpleRecord record =
                    new SimpleRecord(nowMs, key, state.map(SessionStore::encode).orElse(null));
            Append append = Append.ofKey(topic, topic.keyPlacement().partitionOf(key), record, old.version());
            return worker.services
                    .writer()
                    .append(worker.sender(Access.NODE), append)
                    .thenApply(result -> {
                        if (result.error() != Errors.NONE) {
                            throw Reason.BUSY.because("cannot store the session: "
                                    + Objects.requireNonNullElse(
                                            result.message(), result.error().message()));
                        }
                        long timestampMs = result.logAppendTimeMs() >= 0 ? result.logAppendTimeMs() : nowMs;
                        return new Stored(
                                old.key(),
                                old.version().withRecord(result.baseOffset(), timestampMs),
                                state,
                                result.baseOffset() + 1);
                    });
        });
    }

    /** Marks a session as offline if it is not, after which its connection can no longer write it. */
    CompletableFuture<Stored> disown(Stored stored) {
        SessionState state = stored.state().orElseThrow();
        return state.connected()
                ? write(
                        stored,
                        Optional.of(
                                state.withEnd(0, false, worker.runtime.wallMs(), state.expirySeconds(), state.will())))
                : CompletableFuture.completedFuture(stored);
    }

    /** Publishes or schedules the will of an offline session, and deletes the session if it has expired. */
    CompletableFuture<?> settle(Stored stored) {
        SessionState state = stored.state().orElse(null);
        long nowMs = worker.runtime.wallMs();
        if (state == null || (state.will().isEmpty() && !isExpired(state, nowMs))) {
            return Worker.done();
        }
        if (state.will().isPresent() && willDueMs(state) > nowMs) {
            worker.server.sweeper.remind(stored.key(), willDueMs(state));
            return Worker.done();
        }
        Optional<SessionState> rest =
                Optional.of(state.withWill(0, Optional.empty())).filter(left -> !isExpired(left, nowMs));
        return (state.will().isPresent() ? worker.wills.publish(stored) : Worker.done())
                .thenCompose(published -> write(stored, rest));
    }
}
