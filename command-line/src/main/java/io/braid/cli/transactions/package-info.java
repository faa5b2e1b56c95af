/**
 * {@code braid transactions}: lists, describes and aborts transactions. Start with
 * {@link io.braid.cli.transactions.TransactionsCommand}.
 */
package io.braid.cli.transactions;
