/** Shows the effect of a change that deletes, skips or replays records, and waits for the user's confirmation. */
import { p, render, strong } from '../core/elements.js';
import { call, url } from '../core/api.js';
import { FormDialog } from './dialog.js';

/**
 * Opens a dialog above the current one. Leaving the page cancels it.
 * @type {(action: string, subject: string, effect: Api.Effect, details?: Ui.Child) => Promise<boolean>}
 */
export const confirmed = (action, subject, { text }, details) =>
  new Promise((resolve) => {
    const root = document.body.appendChild(document.createElement('div'));
    /** @param {boolean} result */
    const finish = (result) => {
      removeEventListener('hashchange', cancel);
      render(null, root);
      root.remove();
      resolve(result);
    };
    const cancel = () => finish(false);
    addEventListener('hashchange', cancel);
    const content = [p(strong({ class: 'name', dir: 'auto' }, subject)), p({ class: 'notice' }, `This ${text}.`), details];
    render(FormDialog({ title: `${action}?`, label: action, danger: true, onClose: cancel, onSubmit: async () => finish(true) }, content), root);
  });

/**
 * Sends a request after a dry run. Returns false if the user rejects its effect.
 * @param {'POST' | 'PATCH' | 'DELETE'} method a deletion requires confirmation even if it affects no records
 * @param {string[]} parts
 * @param {{ action: string, subject: string, query?: Ui.Params, body?: object, headers?: Record<string, string>, details?: Ui.Child }} options
 *   `action` is the label of the button that confirms, and `details` describe what it affects
 */
export async function callConfirmed(method, parts, { action, subject, query, body, headers, details }) {
  /** @type {Api.Effect} */
  const effect = await call(method, url(parts, { ...query, dryRun: true }), { body, headers, readOnly: true });
  if ((effect.destructive || method === 'DELETE') && !(await confirmed(action, subject, effect, details))) {
    return false;
  }
  await call(method, url(parts, query), { body, headers });
  return true;
}
