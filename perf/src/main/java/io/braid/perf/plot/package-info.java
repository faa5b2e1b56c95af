/**
 * Renders charts as SVG and PNG with XChart, without a display. Start with {@link io.braid.perf.plot.Plot}. This
 * package depends on no tool.
 */
package io.braid.perf.plot;
