/**
 * {@code braid secure}: generates the certificates and configuration for a secured cluster. Start with
 * {@link io.braid.cli.secure.SecureCommand}.
 */
package io.braid.cli.secure;
