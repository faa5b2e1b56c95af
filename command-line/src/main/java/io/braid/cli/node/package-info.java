/**
 * {@code braid start}: runs a node until it fails or receives a stop signal. Start with
 * {@link io.braid.cli.node.StartCommand}.
 */
package io.braid.cli.node;
