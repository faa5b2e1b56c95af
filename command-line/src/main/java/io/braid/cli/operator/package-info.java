/**
 * The base class and client of the commands that use Braid's operator API, such as {@code braid shards} and
 * {@code braid brokers}. Start with {@link io.braid.cli.operator.OperatorCommand}.
 */
package io.braid.cli.operator;
