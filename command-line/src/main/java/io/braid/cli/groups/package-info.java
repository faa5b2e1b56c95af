/**
 * {@code braid groups}: lists, describes and deletes consumer groups, and resets their offsets. Start with
 * {@link io.braid.cli.groups.GroupsCommand}.
 *
 * <p>{@code braid groups list} shows no lag for a group that takes more than 30 s to sum, or on brokers without paged
 * APIs.
 */
package io.braid.cli.groups;
