/**
 * Certificates: read, checked, and taken again when their files change.
 *
 * <p>Read {@link io.braid.broker.tls.ListenerTls} first for clients, {@link io.braid.broker.tls.ClusterTls} for other nodes.
 * Both say at the start of a node, in one line, what is wrong with a file. {@link io.braid.broker.tls.CertificateFiles} has the
 * only thread.
 */
package io.braid.broker.tls;
