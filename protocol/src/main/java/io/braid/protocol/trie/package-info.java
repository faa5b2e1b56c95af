/**
 * The persistent map in which nodes and clients hold metadata. Each version is immutable and shares unchanged data with
 * its predecessor.
 */
package io.braid.protocol.trie;
