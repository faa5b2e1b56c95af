package io.braid.simulation.scale;

import io.braid.image.ClusterImage;
import io.braid.quorum.MetadataFeed;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.RecordBatch;
import io.braid.quorum.message.VendorResponse.Leader;
import io.braid.quorum.session.MetadataPuller;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * The production strategy. Every broker long-polls the active controller, which responds with batches from its
 * {@link MetadataFeed}. The broker applies them with {@link MetadataPuller} and polls again.
 */
final class PullDissemination implements Dissemination {
    private static final int MAX_WAIT_MS = 1_500;
    private static final Leader LEADER = new Leader(1, "controller-1.eu-west-1.kafka.example.net", 9_094);

    private final Propagation world;
    private final MetadataFeed feed = new MetadataFeed();
    private final SharedResults<Part, Response> responses;
    private final long requestBytes;
    private List<Follower> waiting = new ArrayList<>();
    private long polls;

    private record Part(long from, int batches) {}

    private record Response(long bytes, int records, ClusterImage image) {}

    PullDissemination(Propagation world, boolean sharing) {
        this.world = world;
        this.responses = new SharedResults<>(sharing);
        feed.replace(world.before());
        waiting.addAll(world.followers);
        requestBytes = WatchedTopics.encode(
                        new FetchMetadataRequest(1, world.before().version(), MAX_WAIT_MS, 8 << 20))
                .remaining();
    }

    @Override
    public String name() {
        return "pull";
    }

    @Override
    public void onCommitted(Change change) {
        feed.add(change.before(), change.after(), change.records());
        List<Follower> polling = waiting;
        waiting = new ArrayList<>();
        polling.forEach(this::respond);
    }

    /** Looks up the next batches on the controller's thread and encodes the response on a network thread. */
    private void respond(Follower follower) {
        Fabric fabric = world.fabric;
        fabric.work(world.leader, Host.Worker.METADATA, fabric.costs.feedNs(), () -> {
            ClusterImage have = follower.image;
            List<byte[]> batches =
                    feed.after(have.version(), 8 << 20).orElseThrow(() -> new IllegalStateException("feed too short"));
            Response response =
                    responses.get(new Part(have.version(), batches.size()), () -> buildResponse(have, batches));
            polls++;
            fabric.work(
                    world.leader,
                    Host.Worker.NETWORK,
                    fabric.costs.encode().of(response.bytes()),
                    () -> fabric.send(
                            world.leader, follower.host, response.bytes(), () -> onResponse(follower, response)));
        });
    }

    private static Response buildResponse(ClusterImage have, List<byte[]> batches) {
        ByteBuffer bytes = WatchedTopics.encode(FetchMetadataResponse.of(batches, LEADER));
        int size = bytes.remaining();
        FetchMetadataResponse received = new FetchMetadataResponse();
        received.read(new ByteBufferAccessor(bytes), (short) 0);
        ClusterImage image = new MetadataPuller(1, MAX_WAIT_MS).onResponse(received, have);
        int records = batches.stream()
                .mapToInt(batch -> RecordBatch.decode(batch).records().size())
                .sum();
        return new Response(size, records, image);
    }

    private void onResponse(Follower follower, Response response) {
        Fabric fabric = world.fabric;
        fabric.work(follower.host, Host.Worker.METADATA, fabric.costs.apply().of(response.records()), () -> {
            follower.advance(response.image(), response.records());
            fabric.send(follower.host, world.leader, requestBytes, () -> onPoll(follower));
        });
    }

    private void onPoll(Follower follower) {
        if (follower.image.version() < feed.image().version()) {
            respond(follower);
        } else {
            waiting.add(follower);
        }
    }

    @Override
    public void describe(Map<String, Object> into) {
        into.put("answersOfTheLeader", polls);
    }
}
