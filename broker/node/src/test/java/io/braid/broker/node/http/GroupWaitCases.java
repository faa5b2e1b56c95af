package io.braid.broker.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.service.CommitSignals;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests that wait until a consumer group has passed a write. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class GroupWaitCases extends KeyCases {
    private final TestHttpClient streams;

    GroupWaitCases(TestNode node) {
        super(node);
        streams = new TestHttpClient(node.streamAddress());
    }

    @BeforeAll
    void fillTopic() throws Exception {
        fill(create("projected", 2, ""), 12, 2, "");
    }

    @Test
    void waitEndsWhenTheGroupHasCommittedBeyondEveryPosition() throws Exception {
        List<String> positions = List.of(at("projected", 0, 3), at("projected", 1, 0), at("projected", 0, 1));
        var all = start("both", positions);
        var single = IntStream.range(0, 4)
                .mapToObj(offset -> start("both", List.of(at("projected", 0, offset))))
                .toList();
        assertThat(await("both", positions, 50).error()).isEqualTo("GROUP_BEHIND");

        commit("both", 0, 3);
        for (var passed : single.subList(0, 3)) {
            assertThat(passed.get().body()).isEqualToIgnoringWhitespace("{\"passed\":true}");
        }
        Reply behind = await("both", positions, 50);
        assertThat(behind.status()).isEqualTo(504);
        assertThat(behind.text()).contains("offset 3 of partition 0 of projected");
        assertThat(single.get(3)).isNotDone();

        commit("both", 0, 4);
        assertThat(single.get(3).get().statusCode()).isEqualTo(200);
        assertThat(await("both", positions, 50).text()).contains("offset 0 of partition 1");
        assertThat(all).isNotDone();

        commit("both", 1, 1);
        assertThat(all.get().statusCode()).isEqualTo(200);
        assertThat(await("both", positions, 0).status()).isEqualTo(200);
        assertThat(await("another", positions, 0).status()).isEqualTo(504);
    }

    @Test
    void deletedTopicFailsOnlyItsOwnWaits() throws Exception {
        commit("shared", 0, 1);
        String topic = create("unprojected", 1, "");
        var doomed = start("shared", List.of(at("unprojected", 0, 0)));
        var other = start("shared", List.of(at("projected", 0, 1)));
        assertThat(await("shared", List.of(at("unprojected", 0, 0)), 50).status())
                .isEqualTo(504);

        assertThat(http.send("DELETE", topic, "").status()).isEqualTo(204);

        assertThat(doomed.get().statusCode()).isEqualTo(404);
        commit("shared", 0, 2);
        assertThat(other.get().statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    {'topic':'projected','partition':0}                | 400 | give the topic, partition and offset
    {'topic':'projected','partition':0,'offset':-1}    | 400 | -1
    {'topic':'projected','partition':0,'offset':1.5}   | 400 | 1.5
    {'topic':'projected','partition':0,'offsets':1}    | 400 | unknown field offsets
    {'topic':'projected','partition':2,'offset':0}     | 404 | has no partition 2
    {'topic':'absent','partition':0,'offset':0}        | 404 | absent does not exist
    7                                                  | 400 | invalid position 7
    """)
    void invalidPositionIsExplained(String position, int status, String message) throws Exception {
        Reply reply = await("any", List.of(position), 0);

        assertThat(reply.status()).isEqualTo(status);
        assertThat(reply.text()).contains(message);
    }

    @Test
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Positions in an HTTP request that waits for a group",
            value = HttpLimits.MAX_WAIT_POSITIONS,
            unit = "positions",
            error = "HTTP 400")
    void positionsAreLimited() throws Exception {
        String one = at("projected", 0, 0);

        assertThat(await("any", Collections.nCopies(HttpLimits.MAX_WAIT_POSITIONS, one), 0)
                        .status())
                .isEqualTo(504);
        assertThat(await("any", Collections.nCopies(HttpLimits.MAX_WAIT_POSITIONS + 1, one), 0)
                        .text())
                .contains("at most 200");
    }

    @Test
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Requests that a broker holds until a group commits",
            value = CommitSignals.MAX_WAITERS,
            unit = "requests",
            error = "An immediate response, after which the client polls")
    void waitersAreLimited() {
        CommitSignals signals = new CommitSignals();
        var held = IntStream.range(0, CommitSignals.MAX_WAITERS)
                .mapToObj(offset -> signals.beyond("g", "t", 0, offset))
                .toList();
        assertThat(held).noneMatch(CompletableFuture::isDone);
        assertThat(signals.beyond("h", "t", 0, 0)).isDone();

        held.get(0).complete(null);

        assertThat(signals.beyond("h", "t", 0, 0)).isNotDone();
    }

    private static String at(String topic, int partition, long offset) {
        return "{\"topic\":\"" + topic + "\",\"partition\":" + partition + ",\"offset\":" + offset + "}";
    }

    private Reply await(String group, List<String> positions, int waitMs) throws Exception {
        return http.post("/v1/groups/" + group + "/wait", "{'positions':" + positions + ",'waitMs':" + waitMs + "}");
    }

    private CompletableFuture<HttpResponse<String>> start(String group, List<String> positions) {
        HttpRequest request = streams.request("/v1/groups/" + group + "/wait", "content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"positions\":" + positions + ",\"waitMs\":30000}"))
                .build();
        return streams.client().sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    private void commit(String group, int partition, long offset) {
        String body = "{'topic':'projected','partition':" + partition + ",'to':" + offset + "}";
        Waits.await("the coordinator accepts the commit")
                .until(() -> http.post("/v1/groups/" + group + "/offsets", body).status() == 200);
    }
}
