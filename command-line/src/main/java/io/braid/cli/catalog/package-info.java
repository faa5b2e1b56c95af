/**
 * Lists, describes and deletes topics for several commands ({@link io.braid.cli.catalog.TopicCatalog}), and estimates the records that a
 * command would delete.
 */
package io.braid.cli.catalog;
