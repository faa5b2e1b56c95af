/** The reasons why a read of a wide topic has not returned every record exactly once. */
import { p } from '../core/elements.js';

/** @param {Api.ScanWarning[]} warnings */
export const ScanWarnings = (warnings = []) => warnings.map(({ message }) => p({ class: 'notice' }, message));
