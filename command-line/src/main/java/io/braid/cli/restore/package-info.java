/** The commands that restore topics and shards into a running cluster. */
package io.braid.cli.restore;
