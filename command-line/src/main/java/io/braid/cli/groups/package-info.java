/**
 * {@code braid groups}: lists, describes and deletes consumer groups, and resets their offsets. Start with
 * {@link io.braid.cli.groups.GroupsCommand}.
 */
package io.braid.cli.groups;
