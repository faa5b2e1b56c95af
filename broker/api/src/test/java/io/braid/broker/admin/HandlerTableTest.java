package io.braid.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.RespondingHandler;
import io.braid.protocol.network.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class HandlerTableTest {

    @Test
    void advertisesHandledApisInGivenVersions() {
        HandlerTable table = HandlerTable.builder()
                .kafka(ApiKeys.METADATA, RequestContext::replyNothing)
                .kafka(ApiKeys.INIT_PRODUCER_ID, 1, 6, RequestContext::replyNothing)
                .build(HandlerTable.Guard.NONE);

        assertThat(table.catalog().apis()).hasSize(2);
        assertThat(supports(table, ApiKeys.METADATA.id, (short) 13)).isTrue();
        assertThat(supports(table, ApiKeys.INIT_PRODUCER_ID.id, (short) 0)).isFalse();
        assertThat(supports(table, ApiKeys.INIT_PRODUCER_ID.id, (short) 6)).isTrue();
        assertThat(supports(table, ApiKeys.PRODUCE.id, (short) 9)).isFalse();
    }

    @Test
    void dispatchesByKeyAndClosesConnectionWithoutHandler() {
        Fixture.Replies replies = new Fixture.Replies();
        HandlerTable table = HandlerTable.builder()
                .kafka(
                        ApiKeys.DESCRIBE_CLUSTER,
                        request -> request.reply(new DescribeClusterResponseData().setClusterId("here")))
                .build(HandlerTable.Guard.NONE);

        table.handle(Fixture.context(ApiKeys.DESCRIBE_CLUSTER, (short) 0, new DescribeClusterRequestData(), replies));
        table.handle(Fixture.context(
                ApiKeys.LIST_PARTITION_REASSIGNMENTS, (short) 0, new ListPartitionReassignmentsRequestData(), replies));

        assertThat(replies.responses).hasSize(1);
        assertThat(replies.closed).hasSize(1);
    }

    @Test
    void stackOverflowInAHandlerOrInALaterStepClosesOnlyThatConnection() {
        Runnable overflow = () -> {
            throw new StackOverflowError();
        };
        Fixture.Replies replies = new Fixture.Replies();
        HandlerTable table = HandlerTable.builder()
                .kafka(ApiKeys.DESCRIBE_CLUSTER, request -> overflow.run())
                .build(HandlerTable.Guard.NONE);

        table.handle(Fixture.context(ApiKeys.DESCRIBE_CLUSTER, (short) 0, new DescribeClusterRequestData(), replies));
        Fixture.context(ApiKeys.DESCRIBE_CLUSTER, (short) 0, new DescribeClusterRequestData(), replies)
                .confined(overflow)
                .run();

        assertThat(replies.closed).hasSize(2).allMatch(reason -> reason.contains("StackOverflowError"));
    }

    @Test
    void handlerFailureAndTimeoutMapToDistinctErrors() {
        assertThat(errorFor(CompletableFuture.failedFuture(new IllegalStateException("broken on purpose"))))
                .isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(errorFor(CompletableFuture.failedFuture(new TimeoutException())))
                .isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(errorFor(CompletableFuture.failedFuture(Errors.NOT_CONTROLLER.exception())))
                .isEqualTo(Errors.NOT_CONTROLLER);
        assertThat(errorFor(null)).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
    }

    /** Returns the error that a client sees if the handler returns this future; null makes the handler throw. */
    private static Errors errorFor(CompletableFuture<ListPartitionReassignmentsResponseData> response) {
        RespondingHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> handler =
                new RespondingHandler<>() {
                    @Override
                    public CompletableFuture<ListPartitionReassignmentsResponseData> respond(
                            io.braid.broker.access.Caller caller,
                            short version,
                            ListPartitionReassignmentsRequestData request) {
                        if (response == null) {
                            throw new IllegalStateException("broken on purpose");
                        }
                        return response;
                    }

                    @Override
                    public ListPartitionReassignmentsResponseData failure(
                            short version, ListPartitionReassignmentsRequestData request, Errors error) {
                        return new ListPartitionReassignmentsResponseData().setErrorCode(error.code());
                    }
                };
        Fixture.Replies replies = new Fixture.Replies();
        handler.handle(Fixture.context(
                ApiKeys.LIST_PARTITION_REASSIGNMENTS, (short) 0, new ListPartitionReassignmentsRequestData(), replies));
        return Errors.forCode(((ListPartitionReassignmentsResponseData) replies.responses.get(0)).errorCode());
    }

    private static boolean supports(HandlerTable table, short key, short version) {
        return table.catalog().api(key).filter(api -> api.supports(version)).isPresent();
    }
}
