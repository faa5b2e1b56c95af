/**
 * {@code braid users}: manages SCRAM credentials. Start with {@link io.braid.cli.users.UsersCommand}.
 */
package io.braid.cli.users;
