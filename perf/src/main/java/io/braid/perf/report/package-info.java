/**
 * Renders the result lines of a comparison as a page with tables and charts. Start with
 * {@link io.braid.perf.report.ReportCommand}; {@link io.braid.perf.report.Report} builds the page. Single-threaded;
 * only the command accesses files.
 */
package io.braid.perf.report;
