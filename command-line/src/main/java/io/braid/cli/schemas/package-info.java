/** The {@code braid schemas} commands. Start at {@link io.braid.cli.schemas.SchemasCommand}. Confined to one thread. */
package io.braid.cli.schemas;
