package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The state machine of one member. It uses no thread, socket or clock: {@link #poll} returns the requests to send, and
 * {@link #takeEvents} returns the events to dispatch after each call. All times are in nanoseconds and come from the
 * same clock. Owned by the member's event loop.
 */
interface Membership {
    /** Replaces the subscription. {@link Subscription#NONE} leaves the group until the next subscription. */
    void subscribe(Subscription subscription, long nowNs);

    /** Reports that the application is alive. */
    void alive(long nowNs);

    /** Returns the next request, if any. Report its outcome with {@link #onResponse} or {@link #onNoResponse}. */
    Optional<MemberCall> poll(long nowNs);

    /** Returns the latest time at which to poll again, or {@code Long.MAX_VALUE} if there is none. */
    long nextNs(long nowNs);

    void onResponse(MemberCall call, ApiMessage response, long nowNs);

    /** Handles a lost connection or a timeout. The coordinator may or may not have processed the request. */
    void onNoResponse(MemberCall call, long nowNs);

    /**
     * Completes a revocation, after which its partitions are neither processed nor committed. Obsolete revocations are
     * ignored.
     */
    void onRevoked(int revocation, long nowNs);

    /** Supplies the topics that were requested by name or id. Topics that are omitted do not currently exist. */
    void onTopics(Collection<KnownTopic> topics, long nowNs);

    /** Supplies one topic that is in the routing table. It implies nothing about other topics. */
    void onRoute(KnownTopic topic, long nowNs);

    /** Supplies the requested list of all topics. */
    void onAllTopics(Collection<KnownTopic> topics, long nowNs);

    /**
     * Supplies the computed assignment of all members, or empty if the computation failed. Results of earlier rounds
     * are ignored.
     */
    void onComputed(int round, Optional<Map<String, byte[]>> parts, long nowNs);

    /** Revokes all partitions and ends the membership permanently. */
    void leave(long nowNs);

    /** Returns the events since the last call, in order. */
    List<MemberEvent> takeEvents();

    MemberState state();

    /** Returns the identity to use for commits. */
    MemberIdentity identity();

    PartitionSet owned();

    /** Sets the number of matching topics from which the member accepts the slots of its pattern. */
    default void acceptSlots(int threshold) {}
}
