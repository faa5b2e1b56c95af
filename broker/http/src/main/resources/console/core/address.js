/** The address of a page: all of its state is behind the #, so every view has a link, and "back" works. */
import { useEffect, useState } from './elements.js';

const decoded = (text) => {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
};

/** What an address says: `#/topics/orders?from=earliest` has the parts topics and orders. */
export function parse(hash) {
  const [path, ...query] = hash.replace(/^#?\/?/, '').split('?');
  return {
    parts: path === '' ? [] : path.split('/').map(decoded),
    query: Object.fromEntries(new URLSearchParams(query.join('?'))),
  };
}

/** Parameters without those that say nothing. */
export function search(query) {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== null && value !== '' && value !== false);
  const text = new URLSearchParams(given).toString();
  return text && `?${text}`;
}

export const link = (parts, query = {}) => `#/${parts.map(encodeURIComponent).join('/')}${search(query)}`;

let before;
let now = location.hash;
addEventListener('hashchange', () => {
  before = now;
  now = location.hash;
});

export function go(href) {
  location.hash = href;
}

/** Goes on without leaving a step to come back to. */
export function replace(href) {
  history.replaceState(null, '', href);
  dispatchEvent(new HashChangeEvent('hashchange'));
}

/** Closes what was opened over a page: a step back if it was opened from there. */
export function close(href) {
  if (before === href) {
    history.back();
  } else {
    replace(href);
  }
}

export function useAddress() {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = () => setHash(location.hash);
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return parse(hash);
}
