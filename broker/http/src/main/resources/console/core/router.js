/** Hash-based routing. All page state is in the URL fragment, so every view has a link and the Back button works. */
import { useLayoutEffect, useState } from './elements.js';

/** @typedef {{ parts: string[], query: Ui.Query }} Route */

/** @param {string} text */
const decode = (text) => {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
};

/**
 * Parses a fragment. `#/topics/orders?from=earliest` has the parts `topics` and `orders`.
 * @param {string} hash
 * @returns {Route}
 */
function parse(hash) {
  const [path, ...query] = hash.replace(/^#?\/?/, '').split('?');
  return {
    parts: path === '' ? [] : path.split('/').map(decode),
    query: Object.fromEntries(new URLSearchParams(query.join('?'))),
  };
}

/**
 * Builds a query string, omitting empty and false parameters.
 * @param {Ui.Params} query
 */
export function queryString(query) {
  const present = Object.entries(query).filter(([, value]) => value !== undefined && value !== null && value !== '' && value !== false);
  const text = new URLSearchParams(present.map(([name, value]) => [name, String(value)])).toString();
  return text && `?${text}`;
}

/** @type {(parts: string[], query?: Ui.Params) => string} */
export const link = (parts, query = {}) => `#/${parts.map(encodeURIComponent).join('/')}${queryString(query)}`;

/** @type {(id: string, type: string) => string} */
export const groupLink = (id, type) => link([type === 'share' ? 'queues' : 'groups', id]);

export const currentQuery = () => parse(location.hash).query;

/**
 * Links to the current page with some parameters changed.
 * @param {Ui.Params} changes
 */
export function relink(changes) {
  const { parts, query } = parse(location.hash);
  return link(parts, { ...query, ...changes });
}

/** @type {string | undefined} */
let previous;
let current = location.hash;
addEventListener('hashchange', () => {
  previous = current;
  current = location.hash;
});

/** @param {string} href */
export function go(href) {
  location.hash = href;
}

/**
 * Navigates without adding a history entry.
 * @param {string} href
 */
export function replace(href) {
  history.replaceState(null, '', href);
  dispatchEvent(new HashChangeEvent('hashchange'));
}

/**
 * Closes a dialog. Goes back in the history if the dialog was opened from the page under it.
 * @param {string} href the page under the dialog
 */
export function close(href) {
  if (previous === href) {
    history.back();
  } else {
    replace(href);
  }
}

export function useRoute() {
  const [hash, setHash] = useState(location.hash);
  // An ordinary effect would subscribe only after the first paint, and miss a navigation before that.
  useLayoutEffect(() => {
    const update = () => setHash(location.hash);
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return parse(hash);
}
