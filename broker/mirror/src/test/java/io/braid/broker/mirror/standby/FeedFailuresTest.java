package io.braid.broker.mirror.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.feed.BrokerView;
import io.braid.broker.feed.Change;
import io.braid.broker.feed.ChangesRequest;
import io.braid.broker.feed.ChangesResponse;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.feed.FeedCursor;
import io.braid.broker.feed.TopicChangesRequest;
import io.braid.broker.feed.TopicChangesResponse;
import io.braid.broker.mirror.source.FakeSource;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.sync.SyncException;
import io.braid.image.MirrorLink;
import io.braid.image.config.TopicScope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class FeedFailuresTest {
    private static final BrokerView VIEW = view(1, true);

    @AutoClose
    private final FakeSource source = new FakeSource();

    private final List<String> passed = new ArrayList<>();

    FeedFailuresTest() throws IOException {
        source.on(TopicChangesRequest.class, request -> page(VIEW, ""));
    }

    @Test
    void deniedSchemasAreReportedUntilThePermissionIsGranted() {
        deny();
        try (BraidCatalog catalog = catalog(source.link())) {
            assertThat(catalog.deniesSchemas()).isTrue();

            source.on(TopicChangesRequest.class, request -> page(VIEW, ""));
            source.advanceSeconds(30);

            assertThat(catalog.rules(true)).isPresent();
            assertThat(catalog.deniesSchemas()).isFalse();
        }
    }

    @Test
    void sourceWithoutARegistryDeniesNoSchemas() {
        deny();
        source.offerApis(key -> key != FeedApis.SCHEMAS);
        try (BraidCatalog catalog = catalog(source.link())) {
            assertThat(catalog.deniesSchemas()).isFalse();
            assertThat(catalog.hidesTopics()).isTrue();
        }
    }

    @Test
    void revokedPermissionIsReportedEvenIfTheFirstRecheckFails() {
        try (BraidCatalog catalog = catalog(source.link())) {
            deny();
            assertThatThrownBy(() -> catalog.rules(true)).hasCauseInstanceOf(AuthorizationException.class);
            source.on(TopicChangesRequest.class, request -> null);
            assertThatThrownBy(() -> catalog.rules(true)).hasMessageContaining("open the change feed");
            deny();

            assertThat(catalog.rules(true)).isEmpty();
            assertThat(catalog.deniesSchemas()).isTrue();
        }
    }

    @Test
    void bootstrapServerOfAnotherClusterIsSkipped() throws IOException {
        try (FakeSource other = new FakeSource()) {
            other.on(MetadataRequestData.class, request -> other.metadata().setClusterId("other"));
            other.on(TopicChangesRequest.class, request -> page(VIEW, "", "foreign"));
            source.on(TopicChangesRequest.class, request -> page(VIEW, "", "orders"));

            try (BraidCatalog catalog = catalog(FakeSource.link(other.address() + "," + source.address()))) {
                readTopics(catalog);
            }

            assertThat(passed).containsExactly("orders");
            assertThatThrownBy(() -> catalog(other.link())).hasMessageContaining("cluster other instead of source");
        }
    }

    @Test
    void forgottenChangesCauseACompleteListing() {
        try (BraidCatalog catalog = catalog(source.link())) {
            assertThat(readTopics(catalog)).isTrue();
            assertThat(readTopics(catalog)).isFalse();
            source.on(
                    TopicChangesRequest.class,
                    request -> request.afterVersion() == VIEW.version()
                            ? new TopicChangesResponse(Errors.OFFSET_OUT_OF_RANGE)
                            : page(view(2, true), "", "orders"));

            assertThat(readTopics(catalog)).isTrue();
            assertThat(passed).containsExactly("orders");
        }
    }

    static List<Arguments> unusableListings() {
        return List.of(
                Arguments.of(page(view(2, false), ""), "reaches its controllers"),
                Arguments.of(page(view(0, true), ""), "reaches its controllers"),
                Arguments.of(page(view(2, true), "same cursor"), "out of order"),
                Arguments.of(null, "cannot read the changed topics"));
    }

    @ParameterizedTest
    @MethodSource("unusableListings")
    void unusableListingFailsOnlyItsRound(TopicChangesResponse response, String message) {
        try (BraidCatalog catalog = catalog(source.link())) {
            readTopics(catalog);
            source.on(TopicChangesRequest.class, request -> response);
            assertThatThrownBy(() -> readTopics(catalog))
                    .isInstanceOf(SyncException.class)
                    .hasMessageContaining(message);

            source.on(TopicChangesRequest.class, request -> page(view(2, true), "", "orders"));
            readTopics(catalog);
            assertThat(passed).containsExactly("orders");
        }
    }

    @Test
    void watchResumesAtItsCursorAfterADisconnect() {
        try (SourceWatch watch = startedWatch()) {
            source.on(ChangesRequest.class, request -> null);
            assertThatThrownBy(() -> watch.read(TopicScope.ALL, false)).isInstanceOf(SyncException.class);
            source.on(
                    ChangesRequest.class,
                    request -> changes(VIEW, request.cursor(0).equals(FeedCursor.NONE), "orders", "others"));
            source.advanceSeconds(1);

            assertThat(watch.read(TopicScope.topic("orders"), false))
                    .contains(List.of(new TopicPartition("orders", 0)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changesAreUnknownAfterAResetOrWithoutALease(boolean reset) {
        try (SourceWatch watch = startedWatch()) {
            source.on(ChangesRequest.class, request -> {
                source.advanceSeconds(1);
                return changes(view(1, reset), reset);
            });

            assertThat(watch.read(TopicScope.ALL, false)).isEmpty();
        }
    }

    private SourceWatch startedWatch() {
        source.on(
                ChangesRequest.class, request -> changes(VIEW, request.cursor(0).equals(FeedCursor.NONE)));
        SourceWatch watch = SourceWatch.open(
                        source.runtime,
                        source.link(),
                        PermittedLogins.NONE.settingsOf(source.link().source()))
                .orElseThrow();
        assertThat(watch.read(TopicScope.ALL, true)).contains(List.of());
        return watch;
    }

    private void deny() {
        source.on(TopicChangesRequest.class, request -> new TopicChangesResponse(Errors.TOPIC_AUTHORIZATION_FAILED));
    }

    /** Has no admin client, because these tests use only the feeds. */
    private BraidCatalog catalog(MirrorLink link) {
        return new BraidCatalog(source.runtime, link, PermittedLogins.NONE.settingsOf(link.source()), null);
    }

    private boolean readTopics(BraidCatalog catalog) {
        return catalog.topics(name -> true, false, topics -> topics.forEach(topic -> passed.add(topic.name())));
    }

    private static BrokerView view(long version, boolean leased) {
        return new BrokerView(FakeSource.BROKER, version, leased, List.of(FakeSource.BROKER));
    }

    private static TopicChangesResponse page(BrokerView view, String next, String... topics) {
        var entries = Stream.of(topics)
                .map(name -> new TopicChangesResponse.Entry(name, new Uuid(2, 2), 1, Map.of(), 1, true))
                .toList();
        return new TopicChangesResponse(view, 0, Map.of(), entries, next);
    }

    private static ChangesResponse changes(BrokerView view, boolean reset, String... topics) {
        List<Change> changed =
                Stream.of(topics).map(name -> new Change("", name, 0)).toList();
        return new ChangesResponse(
                FeedApis.PARTITION_CHANGES,
                view,
                List.of(new ChangesResponse.Leader(0, FakeSource.BROKER, 1)),
                List.of(new ChangesResponse.Part(0, 1, new FeedCursor(7, 1), reset, false, changed)));
    }
}
