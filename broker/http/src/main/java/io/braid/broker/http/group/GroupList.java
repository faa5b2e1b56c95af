package io.braid.broker.http.group;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Paging;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupMembersResponse;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.GroupsPageResponse.Group;
import io.braid.protocol.page.PageApis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** Lists groups in id order. Stateless. */
final class GroupList {
    private GroupList() {}

    static CompletableFuture<Response> page(Call call) {
        Paging paging = Paging.of(call.query());
        GroupsPageRequest request =
                new GroupsPageRequest(call.query().text("prefix", ""), paging.after(), List.of(), List.of());
        return call.client()
                .request(request, PageApis.VERSION, GroupsPageResponse.class)
                .thenCompose(page -> respond(call.client(), page, paging.limit()));
    }

    private static CompletableFuture<Response> respond(Client client, GroupsPageResponse response, int limit) {
        HttpError.check(response.error().code(), "");
        List<Group> page = response.groups();
        List<Group> shown = page.subList(0, Math.min(limit, page.size()));
        Optional<String> next = shown.size() < page.size()
                ? Optional.of(shown.get(shown.size() - 1).id())
                : Optional.of(response.next()).filter(place -> !place.isEmpty());
        return members(client, shown)
                .thenApply(members -> Response.json(out -> {
                    out.writeStartObject();
                    out.writeArrayFieldStart("groups");
                    for (Group group : shown) {
                        out.writeStartObject();
                        out.writeStringField("id", group.id());
                        out.writeStringField("type", group.type());
                        out.writeStringField("state", group.state());
                        if (members.containsKey(group.id())) {
                            out.writeNumberField("members", members.get(group.id()));
                        }
                        out.writeEndObject();
                    }
                    out.writeEndArray();
                    Paging.writeNext(out, next);
                    out.writeEndObject();
                }));
    }

    /** Queries the member count of each group. Groups that have been deleted in the meantime are omitted. */
    private static CompletableFuture<Map<String, Integer>> members(Client client, List<Group> groups) {
        Map<String, Integer> members = new TreeMap<>();
        List<CompletableFuture<Void>> responses = new ArrayList<>();
        for (Group group : groups) {
            responses.add(client.request(
                            new GroupMembersRequest(group.id(), Integer.MAX_VALUE),
                            PageApis.VERSION,
                            GroupMembersResponse.class)
                    .handle((response, failure) -> {
                        if (response != null && response.error() == Errors.NONE) {
                            synchronized (members) {
                                members.put(group.id(), response.group().members());
                            }
                        }
                        return null;
                    }));
        }
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> members);
    }
}
