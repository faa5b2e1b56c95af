/** The pages in which a group's members and offsets are described. */
package io.braid.broker.group.page;
