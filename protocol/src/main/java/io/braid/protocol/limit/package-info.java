/** Limits on rates and on concurrency, without clocks or threads of their own. */
package io.braid.protocol.limit;
