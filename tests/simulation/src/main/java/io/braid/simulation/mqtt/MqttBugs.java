package io.braid.simulation.mqtt;

import io.braid.broker.mqtt.StoredDelivery;
import io.braid.protocol.message.ShareExtensions;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Bug;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/** The planted bugs of MQTT. */
public final class MqttBugs {
    public static final List<Bug> ALL = List.of(
            bug(
                    "mqtt-failure-acknowledged",
                    "a message is acknowledged although its append has failed",
                    "MessageStore.check",
                    call -> null),
            bug("mqtt-round-reversed", "the messages of one append are reversed", "MessageStore.store", call -> {
                List<?> entries = new ArrayList<>((List<?>) call.argument(List.class));
                Collections.reverse(entries);
                return call.proceedWith(3, entries);
            }),
            bug(
                    "mqtt-resend-stored-twice",
                    "a message with QoS 2 is appended without its id",
                    "Publisher.append",
                    call -> call.proceedWith(1, Optional.empty())),
            bug(
                    "mqtt-packet-id-kept",
                    "a session takes a reused packet id for a duplicate",
                    "Publisher.forget",
                    call -> done()),
            bug(
                    "mqtt-deliveries-forgotten",
                    "a resumed session does not resend its messages with QoS 1",
                    "Outbox.resume",
                    call -> call.proceedWith(
                            0,
                            ((List<?>) call.arguments()[0])
                                    .stream()
                                            .filter(stored -> ((StoredDelivery) stored).qos() == 2)
                                            .toList())),
            bug(
                    "mqtt-delivered-twice",
                    "a session does not store that a PUBREC has arrived",
                    "Delivery.toStored",
                    call -> {
                        StoredDelivery one = (StoredDelivery) call.proceed();
                        return new StoredDelivery(
                                one.packetId(), one.source(), one.qos(), one.retain(), one.ids(), false);
                    }),
            bug("mqtt-two-owners", "a connection ignores a takeover on another node", "Session.onRecord", call -> null),
            bug(
                    "mqtt-will-orphaned",
                    "no node publishes the wills of a dead node",
                    "SessionSweeper.isOrphan",
                    call -> false),
            bug(
                    "mqtt-will-after-disconnect",
                    "DISCONNECT keeps the will",
                    "Session.onDisconnect",
                    call -> call.proceedWith(0, true)),
            bug(
                    "mqtt-retained-outdated",
                    "only messages with an id replace a retained message",
                    "RetainedStore.changes",
                    call -> call.argument(Optional.class).isPresent() ? call.proceed() : Stream.empty()),
            bug(
                    "mqtt-share-drops-messages",
                    "a member that leaves accepts its unacknowledged messages",
                    "SharedFeed.settle",
                    call -> {
                        Collections.replaceAll(
                                Arrays.asList(call.arguments()), ShareExtensions.RETURN, AcknowledgeType.ACCEPT.id);
                        return call.proceed();
                    }));

    private MqttBugs() {}

    @SuppressWarnings("FutureReturnValueIgnored") // The node receives the future.
    private static Object done() {
        return CompletableFuture.completedFuture(null);
    }

    private static Bug bug(String name, String description, String method, Probes.Probe defect) {
        return new Bug(name, description, "mqtt", cluster -> Probes.around("io.braid.broker.mqtt." + method, defect));
    }
}
