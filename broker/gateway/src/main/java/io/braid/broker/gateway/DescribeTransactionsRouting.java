package io.braid.broker.gateway;

import java.util.List;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/** Splits DescribeTransactions by transaction coordinator. */
final class DescribeTransactionsRouting
        extends SplitRouting<
                DescribeTransactionsRequestData, String, DescribeTransactionsResponseData, TransactionState> {

    DescribeTransactionsRouting() {
        super(Place.TRANSACTION);
    }

    @Override
    List<Row<String>> asked(DescribeTransactionsRequestData request) {
        return request.transactionalIds().stream().map(id -> Row.of(id, id)).toList();
    }

    @Override
    DescribeTransactionsRequestData request(
            ClusterMap map, DescribeTransactionsRequestData original, List<Row<String>> rows) {
        return new DescribeTransactionsRequestData()
                .setTransactionalIds(rows.stream().map(Row::data).toList());
    }

    @Override
    List<Row<TransactionState>> answered(DescribeTransactionsResponseData response) {
        return response.transactionStates().stream()
                .map(one -> Row.of(one.transactionalId(), one))
                .toList();
    }

    @Override
    Errors error(TransactionState answered) {
        return Errors.forCode(answered.errorCode());
    }

    @Override
    DescribeTransactionsResponseData response(int throttleMs, List<Row<TransactionState>> rows) {
        return new DescribeTransactionsResponseData()
                .setThrottleTimeMs(throttleMs)
                .setTransactionStates(rows.stream().map(Row::data).toList());
    }

    @Override
    int throttleMs(DescribeTransactionsResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    TransactionState failed(Row<String> requested, Errors error) {
        return new TransactionState().setTransactionalId(requested.name()).setErrorCode(error.code());
    }
}
