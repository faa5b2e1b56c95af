/** The request handlers of the transaction APIs. Each authorizes the request and passes it to the coordinator. */
package io.braid.broker.transaction.api;
