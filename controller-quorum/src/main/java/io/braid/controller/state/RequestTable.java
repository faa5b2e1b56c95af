package io.braid.controller.state;

import io.braid.controller.CommandResult;
import io.braid.controller.Limits;
import io.braid.protocol.trie.HashTrie;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The results of applied commands, so that a duplicate is applied only once (client sessions, section 6.3 of Ongaro's
 * dissertation). Immutable. The table is bounded: a client acknowledges the results it has received and may have at
 * most {@link Limits#MAX_IN_FLIGHT} others, and only the most recently active clients are retained.
 */
public final class RequestTable {
    public static final RequestTable EMPTY = new RequestTable(HashTrie.empty(new ByClient()));

    private final HashTrie<Uuid, Client> clients;

    private RequestTable(HashTrie<Uuid, Client> clients) {
        this.clients = clients;
    }

    /**
     * The retained state of one client.
     *
     * @param acknowledgedBelow commands below this sequence are never applied again
     * @param lastIndex the Raft index of the client's latest applied command
     * @param results the results in ascending order of sequence, all at or above {@code acknowledgedBelow}
     */
    record Client(Uuid id, long acknowledgedBelow, long lastIndex, List<StoredResult> results) {
        Client {
            results = List.copyOf(results);
        }
    }

    record StoredResult(long sequence, CommandResult result) {}

    /** Returns the stored result of a duplicate, a rejection of an invalid id, or empty for a new command. */
    Optional<CommandResult> knownResult(RequestId id) {
        if (id.sequence() - id.acknowledgedBelow() >= Limits.MAX_IN_FLIGHT) {
            return Optional.of(CommandResult.failed(
                    Errors.INVALID_REQUEST,
                    "a client can have at most " + Limits.MAX_IN_FLIGHT + " commands in flight"));
        }
        Client client = clients.get(id.client());
        if (client == null) {
            return Optional.empty();
        }
        if (id.sequence() < client.acknowledgedBelow()) {
            return Optional.of(CommandResult.failed(
                    Errors.INVALID_REQUEST, "the client has already abandoned this command or received its result"));
        }
        return client.results().stream()
                .filter(response -> response.sequence() == id.sequence())
                .map(StoredResult::result)
                .findFirst();
    }

    /** Returns the table with the result of an applied command. */
    RequestTable with(RequestId id, CommandResult result, long index) {
        Client before = clients.get(id.client());
        long completedBelow = Math.max(id.acknowledgedBelow(), before == null ? 0 : before.acknowledgedBelow());
        TreeMap<Long, StoredResult> responses = new TreeMap<>();
        if (before != null) {
            before.results().forEach(response -> responses.put(response.sequence(), response));
        }
        responses.put(id.sequence(), new StoredResult(id.sequence(), result));
        List<StoredResult> kept = List.copyOf(responses.tailMap(completedBelow).values());
        return with(new Client(id.client(), completedBelow, index, kept));
    }

    RequestTable with(Client client) {
        HashTrie.Edit<Uuid, Client> edit = clients.edit();
        edit.put(client);
        if (edit.size() > Limits.MAX_CLIENTS) {
            evictOldest(edit);
        }
        return new RequestTable(edit.done());
    }

    /** Returns the table without a client that will send no more commands. */
    RequestTable without(Uuid client) {
        Client removed = clients.get(client);
        if (removed == null) {
            return this;
        }
        HashTrie.Edit<Uuid, Client> edit = clients.edit();
        edit.remove(removed);
        return new RequestTable(edit.done());
    }

    /** Evicts the older half of the clients, so that the sort is rarely needed. */
    private void evictOldest(HashTrie.Edit<Uuid, Client> edit) {
        List<Client> all = new ArrayList<>();
        clients.forEach(all::add);
        all.sort(Comparator.comparingLong(Client::lastIndex));
        all.subList(0, all.size() / 2).forEach(edit::remove);
    }

    int size() {
        return clients.size();
    }

    void forEach(Consumer<Client> action) {
        clients.forEach(action);
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof RequestTable that) || size() != that.size()) {
            return false;
        }
        boolean[] differs = new boolean[1];
        clients.difference(that.clients, (a, b) -> differs[0] = true);
        return !differs[0];
    }

    @Override
    public int hashCode() {
        return size();
    }

    private static final class ByClient implements HashTrie.Keys<Uuid, Client> {
        @Override
        public int hash(Uuid key) {
            return key.hashCode() * 0x9E3779B9;
        }

        @Override
        public int hashOf(Client element) {
            return hash(element.id());
        }

        @Override
        public boolean matches(Client element, Uuid key) {
            return element.id().equals(key);
        }

        @Override
        public boolean sameKey(Client a, Client b) {
            return a.id().equals(b.id());
        }
    }
}
