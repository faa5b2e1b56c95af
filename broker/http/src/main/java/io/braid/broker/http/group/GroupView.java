package io.braid.broker.http.group;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.record.RecordSource;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupMembersResponse;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.GroupPartitionsResponse.Partition;
import io.braid.protocol.page.GroupPartitionsResponse.Topic;
import io.braid.protocol.page.LagSeries;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** Describes one group: its members, and its lag in records and in time. Used by one thread at a time. */
final class GroupView {
    /** The byte limit for fetching timestamps of unconsumed records. The topics of a page share it equally. */
    private static final int MAX_FETCH_BYTES = 2 << 20;

    private final Cluster cluster;
    private final Client client;
    private final String group;
    private final Paging paging;
    private final PartitionCursor from;

    /** One partition in the response. */
    private record Row(String topic, Partition partition, Optional<GroupMember> member) {}

    private GroupView(Cluster cluster, Call call) {
        this.cluster = cluster;
        this.client = call.client();
        this.group = call.path("group");
        this.paging = Paging.of(call.query());
        this.from = parseCursor(paging.after());
    }

    static CompletableFuture<Response> of(Cluster cluster, Call call) {
        boolean recent = call.query().flag("recent");
        GroupView view = new GroupView(cluster, call);
        return view.client
                .request(new GroupMembersRequest(view.group, 0), PageApis.VERSION, GroupMembersResponse.class)
                .thenCompose(members -> {
                    HttpError.check(
                            members.error().code(),
                            "group " + view.group + ": " + members.error().message());
                    return view.page().thenCompose(page -> new LagSum(view.client, view.group, recent)
                            .total()
                            .thenCompose(lag -> view.respond(members, page, lag)));
                });
    }

    /** Parses a page cursor of the form {@code topic:partition}. */
    private static PartitionCursor parseCursor(String after) {
        if (after.isEmpty()) {
            return PartitionCursor.START;
        }
        int colon = after.lastIndexOf(':');
        if (colon < 1 || !after.substring(colon + 1).matches("[0-9]{1,9}")) {
            throw HttpError.invalid("invalid after=" + after + "; use the next value of the previous page");
        }
        return new PartitionCursor(after.substring(0, colon), Integer.parseInt(after.substring(colon + 1)) + 1);
    }

    private CompletableFuture<GroupPartitionsResponse> page() {
        return LagSum.partitions(client, group, from).thenApply(LagSum::checked);
    }

    /**
     * Returns the timestamp of the first unconsumed record of each partition. A partition is omitted if the client may
     * not read it or a single fetch does not return the record.
     */
    private CompletableFuture<Map<TopicPartition, Long>> waitingSince(List<Row> rows) {
        Map<String, Map<Integer, Long>> lagging = new TreeMap<>();
        for (Row row : rows) {
            if (row.partition().lag() > 0) {
                lagging.computeIfAbsent(row.topic(), name -> new TreeMap<>())
                        .put(row.partition().number(), row.partition().committed());
            }
        }
        int bytesPerTopic = MAX_FETCH_BYTES / Math.max(1, lagging.size());
        Map<TopicPartition, Long> since = new HashMap<>();
        List<CompletableFuture<Void>> responses = new ArrayList<>();
        lagging.forEach((name, positions) -> {
            Optional<TopicImage> topic = cluster.image().topic(name);
            if (topic.isPresent()) {
                responses.add(new RecordSource(client, topic.get())
                        .timesAt(positions, bytesPerTopic)
                        .handle((times, failure) -> {
                            if (times != null) {
                                synchronized (since) {
                                    times.forEach(
                                            (partition, time) -> since.put(new TopicPartition(name, partition), time));
                                }
                            }
                            return null;
                        }));
            }
        });
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> since);
    }

    private CompletableFuture<Response> respond(
            GroupMembersResponse members, GroupPartitionsResponse page, GroupLag lag) {
        List<Row> rows = new ArrayList<>();
        for (Topic topic : page.topics()) {
            for (Partition partition : topic.partitions()) {
                Optional<GroupMember> member = partition.member() == GroupPartitionsResponse.NONE
                        ? Optional.empty()
                        : Optional.of(page.members().get(partition.member()));
                rows.add(new Row(topic.name(), partition, member));
            }
        }
        List<Row> shown = rows.subList(0, Math.min(rows.size(), paging.limit()));
        boolean more = shown.size() < rows.size() || !page.next().isStart();
        Optional<String> next = more && !shown.isEmpty()
                ? Optional.of(shown.get(shown.size() - 1).topic() + ":"
                        + shown.get(shown.size() - 1).partition().number())
                : Optional.empty();
        return waitingSince(shown).thenApply(since -> respond(members, shown, lag, since, next));
    }

    private Response respond(
            GroupMembersResponse members,
            List<Row> rows,
            GroupLag lag,
            Map<TopicPartition, Long> since,
            Optional<String> next) {
        long nowMs = System.currentTimeMillis();
        // An older coordinator reports no partition counts, and only this page is known.
        Map<String, Integer> held = new HashMap<>();
        rows.forEach(row -> row.member().ifPresent(member -> held.merge(member.id(), 1, Integer::sum)));
        return Response.json(out -> {
            out.writeStartObject();
            out.writeStringField("id", group);
            out.writeStringField("type", members.group().type());
            out.writeStringField("state", members.group().state());
            out.writeStringField("assignor", members.group().assignor());
            out.writeNumberField("coordinator", coordinator());
            out.writeNumberField("memberCount", members.group().members());
            out.writeArrayFieldStart("members");
            for (int i = 0; i < members.members().size(); i++) {
                GroupMember member = members.members().get(i);
                out.writeStartObject();
                out.writeStringField("id", member.id());
                if (!member.instance().isEmpty()) {
                    out.writeStringField("instance", member.instance());
                }
                out.writeStringField("clientId", member.client());
                out.writeStringField("host", member.host());
                out.writeNumberField("partitions", members.partitionCount(i).orElse(held.getOrDefault(member.id(), 0)));
                out.writeEndObject();
            }
            out.writeEndArray();
            lag.write(out);
            if (!since.isEmpty()) {
                out.writeNumberField(
                        "lagMs",
                        Math.max(
                                0,
                                nowMs
                                        - since.values().stream()
                                                .mapToLong(Long::longValue)
                                                .min()
                                                .getAsLong()));
            }
            write(out, members.lags());
            out.writeArrayFieldStart("partitions");
            for (Row row : rows) {
                write(
                        out,
                        row,
                        Optional.ofNullable(since.get(
                                new TopicPartition(row.topic(), row.partition().number()))),
                        nowMs);
            }
            out.writeEndArray();
            Paging.writeNext(out, next);
            out.writeEndObject();
        });
    }

    /** Returns the id of the group's coordinator, or -1 if it has none. */
    private int coordinator() {
        ClusterImage image = cluster.image();
        return image.topic(org.apache.kafka.common.internals.Topic.GROUP_METADATA_TOPIC_NAME)
                .map(topic -> image.shardOf(topic, CoordinatorTopic.partitionOf(group, topic))
                        .leader())
                .orElse(-1);
    }

    /** Writes the lag history, with null for unknown samples. */
    private static void write(JsonGenerator out, LagSeries lags) throws IOException {
        out.writeObjectFieldStart("history");
        out.writeNumberField("from", lags.fromMs());
        out.writeNumberField("stepMs", lags.stepMs());
        out.writeArrayFieldStart("lag");
        for (long lag : lags.lags()) {
            if (lag == LagSeries.UNKNOWN) {
                out.writeNull();
            } else {
                out.writeNumber(lag);
            }
        }
        out.writeEndArray();
        out.writeEndObject();
    }

    private static void write(JsonGenerator out, Row row, Optional<Long> sinceMs, long nowMs) throws IOException {
        Partition partition = row.partition();
        out.writeStartObject();
        out.writeStringField("topic", row.topic());
        out.writeNumberField("partition", partition.number());
        if (partition.committed() != GroupPartitionsResponse.NONE) {
            out.writeNumberField("committed", partition.committed());
        }
        if (partition.end() != GroupPartitionsResponse.NONE) {
            out.writeNumberField("end", partition.end());
        }
        if (partition.committed() != GroupPartitionsResponse.NONE && partition.end() != GroupPartitionsResponse.NONE) {
            out.writeNumberField("lag", partition.lag());
        }
        if (sinceMs.isPresent()) {
            out.writeNumberField("lagMs", Math.max(0, nowMs - sinceMs.get()));
        }
        if (row.member().isPresent()) {
            out.writeStringField("member", row.member().get().id());
        }
        out.writeEndObject();
    }
}
