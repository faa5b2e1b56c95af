package io.braid.broker.transaction.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.transaction.coordinator.TransactionCoordinator;
import io.braid.protocol.page.PageApis;
import org.apache.kafka.common.protocol.ApiKeys;

/** Registers the handlers of the APIs that serve only transactions. */
public record TransactionHandlers(TransactionCoordinator transactions, MetadataSource metadata, Authorizer authorizer) {
    public void addTo(HandlerTable.Builder table) {
        table.kafka(ApiKeys.ADD_PARTITIONS_TO_TXN, new AddPartitionsToTxnHandler(transactions, metadata, authorizer))
                .kafka(ApiKeys.ADD_OFFSETS_TO_TXN, new AddOffsetsToTxnHandler(transactions, metadata, authorizer))
                .kafka(ApiKeys.END_TXN, new EndTxnHandler(transactions, authorizer))
                .kafka(
                        ApiKeys.LIST_TRANSACTIONS,
                        new ListTransactionsHandler(transactions, authorizer, metadata.runtime()::steadyMs))
                .vendor(
                        PageApis.api(PageApis.TRANSACTIONS),
                        new TransactionsPageHandler(transactions, authorizer, metadata.runtime()::steadyMs))
                .kafka(
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        new DescribeTransactionsHandler(transactions, metadata, authorizer));
    }
}
