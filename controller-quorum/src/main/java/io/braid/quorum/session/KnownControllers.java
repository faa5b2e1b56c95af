package io.braid.quorum.session;

import io.braid.image.ControllerImage;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.message.VendorResponse.Leader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The controllers that a broker knows: the configured ones, until the metadata lists others. Any thread may call
 * {@link #all}; the session thread owns the rest.
 */
public final class KnownControllers implements AutoCloseable {
    private final Optional<ControllerConnector> connector;
    private volatile List<ControllerChannel> channels;
    private ControllerChannel leader;
    private List<ControllerImage> named = List.of();

    /**
     * Starts with the configured controllers.
     *
     * @param connector empty if the broker should keep using only those
     */
    public KnownControllers(List<ControllerChannel> configured, Optional<ControllerConnector> connector) {
        if (configured.isEmpty()) {
            throw new IllegalArgumentException("no controllers");
        }
        this.connector = connector;
        this.channels = List.copyOf(configured);
        this.leader = configured.get(0);
    }

    List<ControllerChannel> all() {
        return channels;
    }

    /** Returns the controller that is believed to be active. */
    ControllerChannel leader() {
        return leader;
    }

    /** Returns the next controller in the list, wrapping around. */
    ControllerChannel after(ControllerChannel one) {
        return channels.get((channels.indexOf(one) + 1) % channels.size());
    }

    boolean knows(ControllerChannel one) {
        return channels.contains(one);
    }

    /** Switches to the hinted leader, or to the next controller. */
    @SuppressWarnings("ReferenceEquality")
    void leaderLost(ControllerChannel was, Leader hint) {
        if (was == leader) {
            leader = find(hint.nodeId(), hint.host(), hint.port()).orElseGet(() -> after(was));
        }
    }

    boolean isNamedBy(Leader hint, ControllerChannel one) {
        return find(hint.nodeId(), hint.host(), hint.port()).equals(Optional.of(one));
    }

    /** Connects to the controllers that the metadata added, and closes the channels to those that it removed. */
    void onControllersChanged(List<ControllerImage> now) {
        if (now.isEmpty() || now.equals(named) || connector.isEmpty()) {
            return;
        }
        named = now;
        List<ControllerChannel> next = new ArrayList<>();
        for (ControllerImage controller : now) {
            next.add(channels.stream()
                    .filter(channel -> channel.connectsTo(controller))
                    .findFirst()
                    .orElseGet(() -> connector.get().connect(controller)));
        }
        List<ControllerChannel> before = channels;
        channels = List.copyOf(next);
        if (!channels.contains(leader)) {
            leader = channels.get(0);
        }
        before.stream().filter(channel -> !next.contains(channel)).forEach(ControllerChannel::close);
    }

    private Optional<ControllerChannel> find(int nodeId, String host, int port) {
        String target = host + ":" + port;
        return channels.stream()
                .filter(channel -> (nodeId >= 0 && channel.nodeId() == nodeId)
                        || channel.target().equals(target))
                .findFirst();
    }

    @Override
    public void close() {
        channels.forEach(ControllerChannel::close);
    }
}
