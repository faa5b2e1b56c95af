/** Labeled values at the top of a page, and their explanations. */
import { div, p, span, strong } from '../core/elements.js';

/** @type {(name: string, value: Ui.Child) => Ui.Node} */
export const fact = (name, value) => span({ class: 'fact' }, name, ' ', strong(value));

/** @type {(name: string, value: Ui.Child) => Ui.Node} */
export const figure = (name, value) => div({ class: 'figure' }, span({ class: 'value' }, value), name);

export const RECORD_COUNT_HINT = 'Record counts are upper bounds. They include erased, compacted and aborted records, and the markers of transactions.';

export const RecordCountHint = () => p({ class: 'hint' }, RECORD_COUNT_HINT);
