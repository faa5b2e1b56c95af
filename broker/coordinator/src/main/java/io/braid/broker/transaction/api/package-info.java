/** The requests of clients about transactions: each handler checks rights, and hands over to the coordinator. */
package io.braid.broker.transaction.api;
