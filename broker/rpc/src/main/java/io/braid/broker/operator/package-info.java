/**
 * The messages of Braid's own operator APIs, which the command line and the REST API send to brokers.
 *
 * <p>{@link io.braid.broker.operator.OperatorApis} lists the APIs. One thread at a time owns a message.
 */
package io.braid.broker.operator;
