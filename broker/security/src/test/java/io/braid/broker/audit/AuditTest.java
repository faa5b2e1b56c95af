package io.braid.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.braid.broker.access.Caller;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.RestoresResponse;
import io.braid.broker.operator.StartRestoreRequest;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuditTest {
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 40_000);
    private static final Caller CALLER = new Caller(new Principal("User", "eve"), "PLAINTEXT", ADDRESS, "app");

    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        ((Logger) AuditLog.LOG).addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        ((Logger) AuditLog.LOG).detachAppender(lines);
    }

    private List<String> lines() {
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void firstDenialIsLoggedAndRepeatsAreCounted() {
        AuditedAuthorizer authorizer =
                new AuditedAuthorizer((caller, operation, type, name) -> operation == AclOperation.READ);
        for (int i = 0; i < 5; i++) {
            assertThat(authorizer.allowsOnTopic(CALLER, AclOperation.WRITE, "a\n\"b"))
                    .isFalse();
            assertThat(authorizer.allowsOnTopic(CALLER, AclOperation.READ, "a")).isTrue();
            assertThat(authorizer.quietly().allowsOnTopic(CALLER, AclOperation.WRITE, "c"))
                    .isFalse();
        }
        authorizer.logRepeatedDenials();
        authorizer.logRepeatedDenials();

        String rejected = " principal=\"User:eve\" address=127.0.0.1 operation=WRITE resource=TOPIC name=\"a?\\\"b\"";
        assertThat(lines())
                .containsExactly(
                        "event=refused" + rejected + " client=\"app\"", "event=refused_again" + rejected + " times=4");
    }

    @Test
    void manyDistinctDenialsDoNotFloodTheLog() {
        AuditedAuthorizer authorizer = new AuditedAuthorizer((caller, operation, type, name) -> false);
        for (int i = 0; i < 100_000; i++) {
            authorizer.allowsOnTopic(CALLER, AclOperation.READ, "guess-" + i);
        }
        authorizer.logRepeatedDenials();

        assertThat(lines()).hasSize(DenialCounter.MAX_KINDS + 1);
        assertThat(lines().get(DenialCounter.MAX_KINDS)).isEqualTo("event=refused_again others times=99000");
    }

    @Test
    void dryRunIsMarked() {
        assertThat(ChangeSummary.of(new IncrementalAlterConfigsRequestData().setValidateOnly(true)))
                .endsWith(" (validate only)");
    }

    @Test
    void changeIsLoggedWithItsResultAndWithoutValues() {
        AlterableConfigCollection configs = new AlterableConfigCollection();
        configs.add(new AlterableConfig().setName("ssl.keystore.password").setValue("secret"));
        AlterConfigsResourceCollection resources = new AlterConfigsResourceCollection();
        resources.add(new AlterConfigsResource()
                .setResourceType((byte) 2)
                .setResourceName("orders")
                .setConfigs(configs));
        RequestContext request = new RequestContext(
                new ConnectionState(NodeRuntime.SYSTEM, 1, "PLAINTEXT", ADDRESS, CALLER.principal()),
                ApiKeys.INCREMENTAL_ALTER_CONFIGS.id,
                (short) 1,
                "app",
                new IncrementalAlterConfigsRequestData().setResources(resources),
                new Nobody());

        new ChangeAudit(context -> context.reply(new IncrementalAlterConfigsResponseData()
                        .setResponses(List.of(new AlterConfigsResourceResponse()
                                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())))))
                .handle(request);

        assertThat(lines())
                .containsExactly("event=change principal=\"User:eve\" address=127.0.0.1 client=\"app\""
                        + " request=IncrementalAlterConfigs what=\"TOPIC orders ssl.keystore.password\""
                        + " results={TOPIC_AUTHORIZATION_FAILED=1}");
    }

    @Test
    void restoreIsLoggedWithItsTopicsAndOptions() {
        var spec = new RestoreSpec(TopicScope.topic("a"), "b", List.of(), true, RestoreSpec.OnConflict.REPLACE);
        RequestContext request = new RequestContext(
                new ConnectionState(NodeRuntime.SYSTEM, 1, "PLAINTEXT", ADDRESS, CALLER.principal()),
                OperatorApis.START_RESTORE,
                (short) 0,
                "app",
                new StartRestoreRequest(spec, "p", false),
                new Nobody());

        new ChangeAudit(context -> context.reply(new RestoresResponse(context.apiKey(), List.of()))).handle(request);

        assertThat(lines())
                .singleElement()
                .asString()
                .contains("request=StartRestore", "the topic a as b: point=p groups=true conflicts=REPLACE");
    }

    @Test
    void changeOnBehalfOfAClientNamesThatClient() {
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics().add(new CreateTopicsRequestData.CreatableTopic().setName("app-changelog"));
        CreateTopicsResponseData response = new CreateTopicsResponseData();
        response.topics().add(new CreateTopicsResponseData.CreatableTopicResult().setName("app-changelog"));

        ChangeAudit.write(CALLER, request, response);

        assertThat(lines())
                .singleElement()
                .asString()
                .startsWith("event=change principal=\"User:eve\"")
                .endsWith("request=CreateTopics what=\"app-changelog\" results={NONE=1}");
    }

    private static final class Nobody implements ReplySink {
        @Override
        public void reply(RequestContext request, ApiMessage response) {}

        @Override
        public void replyNothing(RequestContext request) {}

        @Override
        public void close(RequestContext request, String reason) {}
    }
}
