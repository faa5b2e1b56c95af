/** Keyboard shortcuts, active outside form fields. They can be disabled, for example by users of speech input. */
import { component, div, h3, input, kbd, label, p, table, tbody, td, tr, useLayoutEffect, useState } from '../core/elements.js';
import { go, link } from '../core/router.js';
import { Dialog } from './dialog.js';

/** @typedef {[keys: string, description: string, action?: () => void]} Shortcut */

const STORAGE_KEY = 'braid.keys';

/** @type {Shortcut[]} */
const GLOBAL_SHORTCUTS = [
  ['/', 'Search topics and groups', () => document.getElementById('search')?.focus()],
  ['g o', 'Overview', () => go(link([]))],
  ['g t', 'Topics', () => go(link(['topics']))],
  ['g g', 'Consumer groups', () => go(link(['groups']))],
  ['g q', 'Queues', () => go(link(['queues']))],
  ['g x', 'Transactions', () => go(link(['transactions']))],
  ['g r', 'Rules', () => go(link(['rules']))],
  ['g m', 'Mirrors', () => go(link(['mirrors']))],
  ['g a', 'ACLs, users and quotas', () => go(link(['access']))],
  ['g s', 'Shards and brokers', () => go(link(['shards']))],
  ['g c', 'Configuration', () => go(link(['configuration']))],
  ['j', 'Next row', () => moveFocus(1)],
  ['k', 'Previous row', () => moveFocus(-1)],
];

/**
 * Shortcuts that click the element with the matching `data-key` attribute, if the page has one.
 * @type {Shortcut[]}
 */
const PAGE_SHORTCUTS = [
  ['n', 'Next page'],
  ['f', 'Pause or resume live records'],
  ['w', 'Produce a record'],
  ['c', 'Create a topic'],
];

/** @param {number} rows */
function moveFocus(rows) {
  /** @type {NodeListOf<HTMLElement>} */
  const controls = document.querySelectorAll('main tbody tr :is(a, button):first-of-type');
  const firstInRow = [...controls].filter((control, index, all) => all.findIndex((other) => other.closest('tr') === control.closest('tr')) === index);
  const focused = firstInRow.findIndex((control) => control.closest('tr')?.contains(document.activeElement));
  firstInRow[Math.max(0, Math.min(firstInRow.length - 1, focused + rows))]?.focus();
}

const isDisabled = () => {
  try {
    return localStorage.getItem(STORAGE_KEY) === 'off';
  } catch {
    return false;
  }
};

/** @param {EventTarget | null} target */
const isEditable = (target) => target instanceof Element && target.closest('input, textarea, select, [contenteditable]');

/** @param {string} sequence */
const globalAction = (sequence) => GLOBAL_SHORTCUTS.find(([keys]) => keys === sequence)?.[2];

/** @param {string} key */
function pageAction(key) {
  const target = document.querySelector(`main [data-key="${CSS.escape(key)}"]`);
  return target instanceof HTMLElement ? () => target.click() : undefined;
}

/**
 * @param {() => void} showHelp
 * @returns {(event: KeyboardEvent) => void}
 */
function keyListener(showHelp) {
  let lastKey = '';
  return (event) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || isEditable(event.target)) {
      return;
    }
    if (document.querySelector('dialog[open]') || (isDisabled() && event.key !== '?')) {
      return;
    }
    const action = event.key === '?' ? showHelp : (globalAction(`${lastKey} ${event.key}`) ?? globalAction(event.key) ?? pageAction(event.key));
    lastKey = action ? '' : event.key;
    if (action) {
      event.preventDefault();
      action();
    }
  };
}

/** @param {Shortcut[]} shortcuts */
const shortcutTable = (shortcuts) =>
  table({ class: 'keys' }, tbody(shortcuts.map(([keys, description]) => tr(td(keys.split(' ').map((key) => [kbd(key), ' '])), td(description)))));

export const Shortcuts = component((/** @type {{ open: boolean, setOpen: (open: boolean) => void }} */ { open, setOpen }) => {
  const [disabled, setDisabled] = useState(isDisabled);
  useLayoutEffect(() => {
    const listener = keyListener(() => setOpen(true));
    addEventListener('keydown', listener);
    return () => removeEventListener('keydown', listener);
  }, []);
  /** @param {boolean} enabled */
  const setEnabled = (enabled) => {
    setDisabled(!enabled);
    localStorage.setItem(STORAGE_KEY, enabled ? 'on' : 'off');
  };
  return (
    open &&
    Dialog(
      { title: 'Keyboard shortcuts', onClose: () => setOpen(false), kind: 'modal' },
      div(
        { class: 'columns' },
        div(h3('Global'), shortcutTable([['?', 'Show this list'], ...GLOBAL_SHORTCUTS])),
        div(h3('Page actions'), shortcutTable(PAGE_SHORTCUTS)),
      ),
      p(label({ class: 'check' }, input({ type: 'checkbox', checked: !disabled, onChange: (event) => setEnabled(event.currentTarget.checked) }), ' Enable keyboard shortcuts')),
    )
  );
});
