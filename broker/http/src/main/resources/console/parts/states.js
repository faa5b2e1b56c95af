/** What stands in the place of something that is not there: not yet, not any more, or never. */
import { button, component, div, h2, p, pre, span, useEffect, useState } from '../core/elements.js';
import { note } from './notes.js';

const PATIENCE_MS = 300; // what comes sooner should not flicker

export const Waiting = component(({ what = 'Loading' }) => {
  const [shown, setShown] = useState(false);
  useEffect(() => {
    const begin = setTimeout(() => setShown(true), PATIENCE_MS);
    return () => clearTimeout(begin);
  }, []);
  return div({ class: 'waiting', 'aria-busy': 'true' }, shown && `${what} …`);
});

export const Trouble = ({ failure, retry }) =>
  div(
    { class: 'trouble', role: 'alert' },
    span(failure.message, failure.passing && retry ? ' Trying again …' : ''),
    retry && button({ type: 'button', onClick: retry }, 'Try again'),
  );

/** Draws what was loaded, or why it is not there. */
export function loaded({ data, failure, reload }, draw) {
  if (data !== undefined) {
    return draw(data);
  }
  return failure ? Trouble({ failure, retry: reload }) : Waiting();
}

/** Where nothing is, what to do next. */
export const Empty = ({ title, children }) => div({ class: 'empty' }, h2(title), children);

async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    // Browsers offer the clipboard only to pages that came by TLS or from this machine.
    const area = document.createElement('textarea');
    area.value = text;
    (document.querySelector('dialog[open]') ?? document.body).append(area);
    area.select();
    document.execCommand('copy');
    area.remove();
  }
  note('Copied.');
}

export const CopyButton = ({ text, label = 'Copy' }) =>
  button({ type: 'button', class: 'quiet', onClick: () => copy(typeof text === 'function' ? text() : text) }, label);

/** A command for the terminal. */
export const Command = ({ text, about }) =>
  div({ class: 'command' }, about && p(about), div(pre({ tabIndex: 0 }, text), CopyButton({ text })));
