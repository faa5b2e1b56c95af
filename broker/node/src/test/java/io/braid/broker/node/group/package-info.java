/** Tests consumer groups and their offsets on running nodes. */
package io.braid.broker.node.group;
