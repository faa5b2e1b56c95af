package io.braid.simulation.mqtt;

import java.util.Optional;

/** A message or a will. Its payload starts with its id, unless it deletes a retained message. */
final class Message {
    /** The time or position of an event that has not happened. */
    static final long NEVER = Long.MAX_VALUE;

    final int id;
    final String name;
    final int qos;
    final boolean retained;
    final String payload;

    /** Messages of the same sequence must first appear in the order of their ids. */
    Optional<String> sequence = Optional.empty();

    /** Whether the log must not have a duplicate. */
    boolean storedOnce;

    /** Whether the log and every subscriber must have it. */
    boolean owed;

    long acknowledgedMs = NEVER;

    /** The id from which acknowledged messages replace this retained one. A will gets it when its connection ends. */
    long replacedFrom;

    boolean seen;

    /** The invariant that this message would break by appearing anywhere. */
    Optional<String> forbiddenBy = Optional.empty();

    Message(int id, String name, int qos, boolean retained, String payload) {
        this.id = id;
        this.name = name;
        this.qos = qos;
        this.retained = retained;
        this.payload = payload;
        storedOnce = qos == 2;
        replacedFrom = id + 1L;
    }

    /** Returns whether a filter matches the name. No name of the simulation starts with {@code $} or is the parent of another. */
    boolean matches(String filter) {
        String[] wanted = filter.split("/", -1);
        String[] levels = name.split("/", -1);
        for (int i = 0; i < Math.min(wanted.length, levels.length); i++) {
            if (wanted[i].equals("#")) {
                return true;
            }
            if (!wanted[i].equals("+") && !wanted[i].equals(levels[i])) {
                return false;
            }
        }
        return wanted.length == levels.length;
    }

    @Override
    public String toString() {
        return "message " + id + " to " + name + " with QoS " + qos;
    }
}
