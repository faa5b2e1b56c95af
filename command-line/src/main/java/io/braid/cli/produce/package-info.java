/**
 * {@code braid produce}: sends lines from standard input to a topic. Start with
 * {@link io.braid.cli.produce.ProduceCommand}.
 *
 * <p>Input with a byte order mark is converted to UTF-8 with line feeds, unless {@code --raw} is given, or the first
 * line is malformed or has control characters. A malformed later line keeps its bytes.
 */
package io.braid.cli.produce;
