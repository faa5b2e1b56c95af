/** The search box in the page header, which finds topics and groups by a part of their names. */
import { a, component, div, input, label, span, useEffect, useRef, useState } from '../core/elements.js';
import { go, groupLink, link } from '../core/router.js';
import { get, url } from '../core/api.js';

/** @typedef {{ name: string, kind: string, href: string }} Result */

const DEBOUNCE_MS = 80;
const MAX_TOPICS = 8;
const MAX_GROUPS = 4;

/**
 * Lists the topics that start with the text, then others that contain it, then groups. The last result opens the complete search.
 * @param {string} text
 * @param {AbortSignal} signal
 * @returns {Promise<Result[]>}
 */
async function search(text, signal) {
  /** @type {(params: Ui.Params) => Promise<Api.TopicPage>} */
  const topicRequest = (params) => get(url(['topics'], { ...params, limit: MAX_TOPICS }), signal);
  /** @type {Promise<Api.GroupPage>} */
  const groupRequest = get(url(['groups'], { contains: text, limit: MAX_GROUPS }), signal);
  const [starting, containing, groupPage] = await Promise.all([topicRequest({ prefix: text }), topicRequest({ contains: text }), groupRequest.catch(() => undefined)]);
  const topics = [...starting.topics, ...containing.topics.filter(({ name }) => !name.startsWith(text))];
  /** @type {(shown: boolean, kind: string, section: string) => Result[]} */
  const more = (shown, kind, section) => (shown ? [{ name: `…${text}…`, kind, href: link([section], { contains: text }) }] : []);
  return [
    ...topics.slice(0, MAX_TOPICS).map(({ name, view }) => ({ name, kind: view === undefined ? 'topic' : 'view', href: link(['topics', name]) })),
    ...(groupPage?.groups ?? []).map(({ id, type }) => ({ name: id, kind: 'group', href: groupLink(id, type) })),
    ...more(containing.next !== undefined, 'search more topics', 'topics'),
    ...more(groupPage?.next !== undefined, 'search more groups', 'groups'),
  ];
}

export const Search = component(() => {
  const [text, setText] = useState('');
  const [found, setFound] = useState(/** @type {{ text: string, results: Result[] } | undefined} */ (undefined));
  const results = found?.results;
  const outdated = found?.text !== text; // the results of an earlier text stay visible until the new ones arrive
  const [selected, setSelected] = useState(0);
  /** @type {Ui.Ref<HTMLInputElement>} */
  const field = useRef(null);
  useEffect(() => {
    if (text === '') {
      setFound(undefined);
      return undefined;
    }
    const controller = new AbortController();
    const timer = setTimeout(async () => {
      const matches = await search(text, controller.signal).catch(() => []);
      if (!controller.signal.aborted) {
        setFound({ text, results: matches });
        setSelected(0);
      }
    }, DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [text]);
  const clear = () => {
    setText('');
    setFound(undefined);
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
      go((!outdated && results?.[selected]?.href) || link(['topics'], { contains: text }));
    }
  };
  return div(
    { class: 'search', onFocusOut: ({ currentTarget, relatedTarget }) => (relatedTarget instanceof Node && currentTarget.contains(relatedTarget)) || clear() },
    label({ for: 'search', class: 'visually-hidden' }, 'Search topics and consumer groups by name'),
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
        { id: 'results', class: 'results', role: 'listbox', 'aria-label': 'Search results', 'aria-busy': outdated },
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
