/** Keys that do something wherever nobody types. They can be switched off, as somebody who dictates may need. */
import { component, div, h3, input, kbd, label, p, table, tbody, td, tr, useEffect, useState } from '../core/elements.js';
import { go, link } from '../core/address.js';
import { Sheet } from './sheet.js';

const OFF = 'braid.keys';
const SEQUENCE_MS = 1200;

const KEYS = [
  ['/', 'find a topic or a group', () => document.getElementById('find')?.focus()],
  ['g o', 'overview', () => go(link([]))],
  ['g t', 'topics', () => go(link(['topics']))],
  ['g g', 'groups', () => go(link(['groups']))],
  ['g s', 'shards and brokers', () => go(link(['shards']))],
  ['g c', 'configuration', () => go(link(['configuration']))],
  ['j', 'next row', () => step(1)],
  ['k', 'row before', () => step(-1)],
];

/** Those that a page offers: elements say so by `data-key`. */
const ON_PAGES = [
  ['n', 'next page of a list'],
  ['f', 'follow new records, or pause'],
  ['w', 'write a record'],
  ['c', 'create a topic'],
];

function step(by) {
  const links = [...document.querySelectorAll('main tbody tr :is(a, button):first-of-type')].filter(
    (one, index, all) => all.findIndex((other) => other.closest('tr') === one.closest('tr')) === index,
  );
  const at = links.findIndex((one) => one.closest('tr').contains(document.activeElement));
  links[Math.max(0, Math.min(links.length - 1, at + by))]?.focus();
}

const isOff = () => {
  try {
    return localStorage.getItem(OFF) === 'off';
  } catch {
    return false;
  }
};

const typing = (target) => target.closest?.('input, textarea, select, [contenteditable]');

function listen(showKeys) {
  let first = '';
  let pressedMs = 0;
  return (event) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || typing(event.target)) {
      return;
    }
    if (document.querySelector('dialog[open]') || (isOff() && event.key !== '?')) {
      return;
    }
    const sequence = Date.now() - pressedMs < SEQUENCE_MS ? `${first} ${event.key}` : event.key;
    const run = event.key === '?' ? showKeys : (KEYS.find(([keys]) => keys === sequence) ?? KEYS.find(([keys]) => keys === event.key))?.[2];
    first = event.key;
    pressedMs = Date.now();
    const offered = run ? undefined : document.querySelector(`main [data-key="${CSS.escape(event.key)}"]`);
    if (run || offered) {
      event.preventDefault();
      (run ?? (() => offered.click()))();
    }
  };
}

const rows = (keys) =>
  table(
    { class: 'keys' },
    tbody(keys.map(([key, what]) => tr(td(key.split(' ').map((one) => [kbd(one), ' '])), td(what)))),
  );

export const Keys = component(({ shown, show }) => {
  const [off, setOff] = useState(isOff);
  useEffect(() => {
    const listener = listen(() => show(true));
    addEventListener('keydown', listener);
    return () => removeEventListener('keydown', listener);
  }, []);
  const change = (event) => {
    setOff(!event.target.checked);
    localStorage.setItem(OFF, event.target.checked ? 'on' : 'off');
  };
  return (
    shown &&
    Sheet(
      { title: 'Keys', onClose: () => show(false), kind: 'question' },
      div({ class: 'columns' }, div(h3('Everywhere'), rows([['?', 'this list'], ...KEYS])), div(h3('Where there is such a thing'), rows(ON_PAGES))),
      p(label({ class: 'check' }, input({ type: 'checkbox', checked: !off, onChange: change }), ' React to these keys')),
    )
  );
});
