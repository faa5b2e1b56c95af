package io.braid.perf.fleet;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Pages;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.Connection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Sends requests to the leaders of partitions, and retries them across leader changes and restarts. Identifies a
 * partition by its global index in {@link LoadTopics}; arrays of partitions are ascending. Owned by one thread; blocks.
 */
final class Router implements AutoCloseable {
    /** A version with fixed-width fields, which can be parsed without an object per partition. */
    private static final Api<ByteBuffer> METADATA = Api.unparsed(ApiKeys.METADATA, 7);

    private static final int PARTITIONS_PER_METADATA = 100_000;
    private static final int TOPICS_PER_METADATA = 1_000;

    /** The slot of an unknown broker. A slot is an index into {@link #addresses}. */
    private static final short UNKNOWN = 0;

    final Brokers brokers;
    final LoadTopics topics;
    final Retries retries;
    private final List<String> addresses = new ArrayList<>(List.of(""));
    private final Map<Integer, Connection> connections = new HashMap<>();
    private final short[] leaders;
    private final BitSet pending = new BitSet();
    private int onlyBroker = UNKNOWN;
    private int nextAny;
    private boolean failed;
    private boolean stale;

    Router(Brokers brokers, LoadTopics topics, Retries retries) {
        this.brokers = brokers;
        this.topics = topics;
        this.retries = retries;
        leaders = new short[topics.partitions()];
        pending.set(topics.partitions()); // Without a last bit that stays set, clearing a bit can scan the entire set.
        Arrays.stream(brokers.bootstrap().split(",", -1)).forEach(this::slot);
    }

    /**
     * Sends one request to each leader, and repeats this until all partitions are complete.
     *
     * @param request builds the request for the partitions of one leader
     * @param response passes each partition's error to {@link #succeeded}, and then calls {@link #complete}
     */
    <R> void exchange(Api<R> api, int[] partitions, Function<int[], ApiMessage> request, Consumer<R> response)
            throws InterruptedException {
        for (int partition : partitions) {
            pending.set(partition);
        }
        retries.start();
        int[] left = partitions;
        while (left.length > 0) {
            failed = false;
            stale = false;
            for (int slot : send(api, left, request)) {
                try {
                    response.accept(api.parse(connection(slot).receive(api)));
                } catch (IOException e) {
                    disconnect(slot, e);
                }
            }
            left = Arrays.stream(left).filter(pending::get).toArray();
            if (failed || stale) {
                retries.backOff();
            }
            if (stale) {
                refresh(left, false);
            }
        }
    }

    /** Returns the slots to which a request was sent. */
    private List<Integer> send(Api<?> api, int[] partitions, Function<int[], ApiMessage> request) {
        List<Integer> sent = new ArrayList<>();
        for (int slot = 0; slot < addresses.size(); slot++) {
            int leader = slot;
            int[] led = Arrays.stream(partitions)
                    .filter(partition -> leader(partition) == leader)
                    .toArray();
            if (led.length > 0 && slot == UNKNOWN) {
                stale = true;
            } else if (led.length > 0) {
                try {
                    connection(slot).send(api, request.apply(led));
                    sent.add(slot);
                } catch (IOException e) {
                    disconnect(slot, e);
                }
            }
        }
        return sent;
    }

    /** Returns whether a partition has no error. Schedules a retry if its error is retriable, and throws otherwise. */
    boolean succeeded(short errorCode, String message) {
        if (retries.succeeded(errorCode, message)) {
            return true;
        }
        failed = true;
        stale |= Errors.forCode(errorCode).exception() instanceof InvalidMetadataException;
        return false;
    }

    void complete(int partition) {
        pending.clear(partition);
    }

    /** Creates the topics of the partitions as a producer's first write does: by requesting their metadata. */
    void createOnFirstWrite(int[] partitions) throws InterruptedException {
        retries.start();
        int[] left = partitions;
        while (left.length > 0) {
            retries.backOff();
            refresh(left, true);
            left = Arrays.stream(left)
                    .filter(partition -> leaders[partition] == UNKNOWN)
                    .toArray();
        }
    }

    /**
     * Sends a request to one broker.
     *
     * @param address the broker's {@code host:port}, or null for any broker
     * @return the response, which is valid until the next request, or null if the connection failed
     */
    <R> R call(String address, Api<R> api, ApiMessage request) {
        int slot = address == null ? 1 + Math.floorMod(nextAny++, addresses.size() - 1) : slot(address);
        try {
            return connection(slot).call(api, request);
        } catch (IOException e) {
            disconnect(slot, e);
            return null;
        }
    }

    private int leader(int partition) {
        return onlyBroker == UNKNOWN ? leaders[partition] : onlyBroker;
    }

    /** Updates the leaders of the partitions' topics. A lone broker is spared the large responses. */
    private void refresh(int[] partitions, boolean create) {
        if (!create && (!describe(List.of(), false) || onlyBroker != UNKNOWN)) {
            return;
        }
        List<MetadataRequestTopic> names = Arrays.stream(partitions)
                .map(partition -> partition / topics.perTopic())
                .distinct()
                .mapToObj(number -> new MetadataRequestTopic().setName(topics.topic(number)))
                .toList();
        int step = Math.max(1, Math.min(TOPICS_PER_METADATA, PARTITIONS_PER_METADATA / topics.perTopic()));
        Pages.of(names.size(), step, names::get).forEach(page -> describe(page, create));
    }

    /** Requests and applies metadata. Returns false if the connection failed. */
    private boolean describe(List<MetadataRequestTopic> names, boolean create) {
        MetadataRequestData request = new MetadataRequestData().setTopics(names).setAllowAutoTopicCreation(create);
        ByteBuffer in = call(null, METADATA, request);
        if (in == null) {
            return false;
        }
        in.getInt(); // throttle time
        Map<Integer, Integer> slots = new HashMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            slots.put(in.getInt(), slot(Utils.formatAddress(string(in), in.getInt())));
            string(in); // rack
        }
        onlyBroker = slots.size() == 1 ? slots.values().iterator().next() : UNKNOWN;
        string(in); // cluster id
        in.getInt(); // controller
        for (int left = in.getInt(); left > 0; left--) {
            readTopic(in, slots);
        }
        return true;
    }

    private void readTopic(ByteBuffer in, Map<Integer, Integer> slots) {
        short error = in.getShort();
        String name = string(in);
        retries.succeeded(error, "metadata of " + name);
        int first = topics.indexOf(name, 0);
        in.get(); // internal
        for (int left = in.getInt(); left > 0; left--) {
            in.getShort(); // A partition with an error has no leader.
            leaders[first + in.getInt()] = slots.getOrDefault(in.getInt(), 0).shortValue();
            in.getInt(); // leader epoch
            for (int list = 0; list < 3; list++) { // replicas, in-sync replicas and offline replicas
                int bytes = in.getInt() * Integer.BYTES;
                in.position(in.position() + bytes);
            }
        }
    }

    private static String string(ByteBuffer in) {
        byte[] bytes = new byte[Math.max(0, in.getShort())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private int slot(String address) {
        if (!addresses.contains(address)) {
            addresses.add(address);
        }
        return addresses.indexOf(address);
    }

    private Connection connection(int slot) throws IOException {
        Connection connection = connections.get(slot);
        if (connection == null) {
            String name = addresses.get(slot);
            InetSocketAddress address = new InetSocketAddress(Utils.getHost(name), Utils.getPort(name));
            if (address.isUnresolved()) {
                throw new UnknownHostException(name);
            }
            connection = new Connection(address, brokers);
            connections.put(slot, connection);
        }
        return connection;
    }

    private void disconnect(int slot, IOException cause) {
        Utils.closeQuietly(connections.remove(slot), addresses.get(slot));
        succeeded(Errors.NETWORK_EXCEPTION.code(), addresses.get(slot) + ": " + cause);
    }

    @Override
    public void close() {
        connections.values().forEach(connection -> Utils.closeQuietly(connection, "connection"));
    }
}
