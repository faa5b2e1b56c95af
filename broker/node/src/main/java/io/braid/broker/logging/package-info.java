/** What the process logs, and how. */
package io.braid.broker.logging;
