/** Tests memory budgets and quotas on running nodes. */
package io.braid.broker.node.limit;
