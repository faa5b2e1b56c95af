/**
 * The Kafka wire protocol: the supported versions, and the decoding of requests and encoding of responses.
 *
 * <p>Read {@link io.braid.protocol.ApiCatalog} first. Only this package and its subpackages use Kafka's generated
 * message classes as a codec. Everything here is stateless or owned by one connection's event loop.
 */
package io.braid.protocol;
