/** Tests views on running nodes. */
package io.braid.broker.node.view;
