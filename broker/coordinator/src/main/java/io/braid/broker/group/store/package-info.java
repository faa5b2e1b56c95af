/** The files and encodings of the committed offsets that are not on the heap. */
package io.braid.broker.group.store;
