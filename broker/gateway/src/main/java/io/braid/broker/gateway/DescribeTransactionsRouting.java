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
        super(RouteKind.TRANSACTION);
    }

    @Override
    List<RoutedItem<String>> requestItems(DescribeTransactionsRequestData request) {
        return request.transactionalIds().stream()
                .map(id -> RoutedItem.of(id, id))
                .toList();
    }

    @Override
    DescribeTransactionsRequestData request(
            ClusterMap map, DescribeTransactionsRequestData original, List<RoutedItem<String>> rows) {
        return new DescribeTransactionsRequestData()
                .setTransactionalIds(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    List<RoutedItem<TransactionState>> responseItems(DescribeTransactionsResponseData response) {
        return response.transactionStates().stream()
                .map(one -> RoutedItem.of(one.transactionalId(), one))
                .toList();
    }

    @Override
    Errors error(TransactionState responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    DescribeTransactionsResponseData response(int throttleMs, List<RoutedItem<TransactionState>> rows) {
        return new DescribeTransactionsResponseData()
                .setThrottleTimeMs(throttleMs)
                .setTransactionStates(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    int throttleMs(DescribeTransactionsResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    TransactionState failed(RoutedItem<String> requested, Errors error) {
        return new TransactionState().setTransactionalId(requested.name()).setErrorCode(error.code());
    }
}
