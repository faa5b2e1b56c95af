/** Labeled values at the top of a page. */
import { div, span, strong } from '../core/elements.js';

/** @type {(name: string, value: Ui.Child) => Ui.Node} */
export const fact = (name, value) => span({ class: 'fact' }, name, ' ', strong(value));

/** @type {(name: string, value: Ui.Child) => Ui.Node} */
export const figure = (name, value) => div({ class: 'figure' }, span({ class: 'value' }, value), name);
