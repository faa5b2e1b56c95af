/**
 * Loads and validates certificates, and reloads them when their files change.
 *
 * <p>Start with {@link io.braid.broker.tls.ListenerTls} for client connections and
 * {@link io.braid.broker.tls.ClusterTls} for connections between nodes. Both report an invalid file in one line when
 * the node starts. {@link io.braid.broker.tls.CertificateFiles} owns the only thread.
 */
package io.braid.broker.tls;
