/** The search box in the page header, which finds topics and groups by name prefix. */
import { a, component, div, input, label, span, useEffect, useRef, useState } from '../core/elements.js';
import { go, link } from '../core/router.js';
import { get, url } from '../core/api.js';

/** @typedef {{ name: string, kind: string, href: string }} Result */

const DEBOUNCE_MS = 80;
const MAX_TOPICS = 8;
const MAX_GROUPS = 4;

/**
 * @param {string} prefix
 * @param {AbortSignal} signal
 * @returns {Promise<Result[]>}
 */
async function search(prefix, signal) {
  /** @type {Promise<Api.TopicPage>} */
  const topicRequest = get(url(['topics'], { prefix, limit: MAX_TOPICS }), signal);
  /** @type {Promise<Api.GroupPage>} */
  const groupRequest = get(url(['groups'], { prefix, limit: MAX_GROUPS }), signal);
  const [{ topics, next }, { groups }] = await Promise.all([topicRequest, groupRequest.catch(() => ({ groups: [] }))]);
  return [
    ...topics.map(({ name }) => ({ name, kind: 'topic', href: link(['topics', name]) })),
    ...groups.map(({ id }) => ({ name: id, kind: 'group', href: link(['groups', id]) })),
    ...(next === undefined ? [] : [{ name: `${prefix}…`, kind: 'all matching topics', href: link(['topics'], { prefix }) }]),
  ];
}

export const Search = component(() => {
  const [text, setText] = useState('');
  const [results, setResults] = useState(/** @type {Result[] | undefined} */ (undefined));
  const [selected, setSelected] = useState(0);
  /** @type {Ui.Ref<HTMLInputElement>} */
  const field = useRef(null);
  useEffect(() => {
    if (text === '') {
      setResults(undefined);
      return undefined;
    }
    const controller = new AbortController();
    const timer = setTimeout(async () => {
      try {
        setResults(await search(text, controller.signal));
        setSelected(0);
      } catch {
        if (!controller.signal.aborted) {
          setResults([]);
        }
      }
    }, DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [text]);
  const clear = () => {
    setText('');
    setResults(undefined);
  };
  const dismiss = () => {
    clear();
    field.current?.blur();
  };
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    const length = results?.length ?? 0;
    if (event.key === 'Escape') {
      dismiss();
    } else if ((event.key === 'ArrowDown' || event.key === 'ArrowUp') && length > 0) {
      event.preventDefault();
      setSelected((selected + (event.key === 'ArrowDown' ? 1 : length - 1)) % length);
    } else if (event.key === 'Enter' && text !== '') {
      dismiss();
      go(results?.[selected]?.href ?? link(['topics'], { prefix: text }));
    }
  };
  return div(
    { class: 'search', onFocusOut: ({ currentTarget, relatedTarget }) => (relatedTarget instanceof Node && currentTarget.contains(relatedTarget)) || clear() },
    label({ for: 'search', class: 'visually-hidden' }, 'Search topics and consumer groups by name prefix'),
    input({
      id: 'search',
      ref: field,
      type: 'search',
      placeholder: 'Search topics and groups   /',
      autocomplete: 'off',
      spellcheck: false,
      role: 'combobox',
      'aria-expanded': Boolean(results),
      'aria-controls': 'results',
      'aria-activedescendant': results?.length ? `result-${selected}` : undefined,
      value: text,
      onInput: (event) => setText(event.currentTarget.value),
      onKeyDown,
    }),
    results &&
      div(
        { id: 'results', class: 'results', role: 'listbox', 'aria-label': 'Search results' },
        results.length === 0 && div({ class: 'none' }, 'No matches.'),
        results.map(({ name, kind, href }, index) =>
          a(
            { id: `result-${index}`, role: 'option', 'aria-selected': index === selected, tabIndex: -1, href, onClick: clear },
            span({ class: 'name', dir: 'auto' }, name),
            span({ class: 'kind' }, kind),
          ),
        ),
      ),
  );
});
