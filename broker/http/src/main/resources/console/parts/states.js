/** Loading, error and empty states, and copyable text. */
import { button, component, div, h2, p, pre, span, useEffect, useState } from '../core/elements.js';
import { UnknownOutcome } from '../core/api.js';
import { toast } from './toast.js';

/** @import { Failure } from '../core/api.js' */
/** @import { Loaded } from '../core/load.js' */

const LOADING_DELAY_MS = 300; // avoids flicker for fast responses

const Loading = component(() => {
  const [visible, setVisible] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setVisible(true), LOADING_DELAY_MS);
    return () => clearTimeout(timer);
  }, []);
  return div({ class: 'waiting', 'aria-busy': 'true' }, visible && 'Loading…');
});

/** @param {{ failure: Failure, retry?: () => void }} props */
export const ErrorMessage = ({ failure, retry }) =>
  div(
    { class: failure instanceof UnknownOutcome ? 'notice' : 'error-message', role: 'alert' },
    span(failure.message, failure.retriable && retry ? ' Retrying…' : ''),
    retry && button({ type: 'button', onClick: retry }, 'Retry'),
  );

/**
 * Renders loaded data, or else the error or loading state.
 * @template T
 * @param {Loaded<T>} state
 * @param {(data: T) => Ui.Child} view
 * @returns {Ui.Child}
 */
export function loaded({ data, failure, reload }, view) {
  if (data !== undefined) {
    // The banner for the entire page covers a node that does not respond.
    return [failure?.status ? p({ class: 'notice', role: 'status' }, `This page is outdated. ${failure.message}`) : undefined, view(data)];
  }
  return failure ? ErrorMessage({ failure, retry: reload }) : Loading();
}

/**
 * An empty state, whose children suggest the next step.
 * @param {{ title: string, children?: Ui.Child }} props
 */
export const Empty = ({ title, children }) => div({ class: 'empty' }, h2(title), children);

/** @param {string} text */
async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    // The Clipboard API is available only over HTTPS and on localhost.
    const area = document.createElement('textarea');
    area.value = text;
    (document.querySelector('dialog[open]') ?? document.body).append(area);
    area.select();
    document.execCommand('copy');
    area.remove();
  }
  toast('Copied.');
}

/** @param {{ text: string | (() => string), label?: string }} props */
export const CopyButton = ({ text, label = 'Copy' }) =>
  button({ type: 'button', class: 'quiet', onClick: () => copy(typeof text === 'function' ? text() : text) }, label);

/**
 * A shell command with a copy button.
 * @param {{ text: string, description: string }} props
 */
export const Command = ({ text, description }) => div({ class: 'command' }, p(description), div(pre({ tabIndex: 0 }, text), CopyButton({ text })));
