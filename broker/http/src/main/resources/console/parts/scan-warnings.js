/** The reasons why a read has not returned every record exactly once. */
import { a, p } from '../core/elements.js';
import { plural } from '../core/format.js';

/** @param {Api.ScanWarning[]} warnings */
export const ScanWarnings = (warnings = []) => warnings.map(({ message }) => p({ class: 'notice' }, message));

/** @type {(skipped: Api.Unevaluated | undefined, hrefOf: (record: Api.Position) => string) => Ui.Child} */
export const Unevaluated = (skipped, hrefOf) =>
  skipped &&
  p(
    { class: 'notice' },
    `The filter skipped ${plural(skipped.records, 'record')} that it could not evaluate. At `,
    a({ href: hrefOf(skipped) }, `partition ${skipped.partition}, offset ${skipped.offset}`),
    `: ${skipped.reason}.`,
  );
