/** The search at the head of every page: topics and groups whose names begin with what is typed. */
import { a, component, div, input, label, span, useEffect, useRef, useState } from '../core/elements.js';
import { go, link } from '../core/address.js';
import { get, url } from '../core/api.js';

const PAUSE_MS = 80;
const MOST = 8;

async function find(prefix, signal) {
  const [topics, groups] = await Promise.all([
    get(url(['topics'], { prefix, limit: MOST }), signal),
    get(url(['groups'], { prefix, limit: MOST / 2 }), signal).catch(() => ({ groups: [] })),
  ]);
  return [
    ...topics.topics.map(({ name }) => ({ name, kind: 'topic', href: link(['topics', name]) })),
    ...groups.groups.map(({ id }) => ({ name: id, kind: 'group', href: link(['groups', id]) })),
    ...(topics.next === undefined ? [] : [{ name: `${prefix}…`, kind: 'all topics that begin so', href: link(['topics'], { prefix }) }]),
  ];
}

export const Find = component(() => {
  const [text, setText] = useState('');
  const [found, setFound] = useState();
  const [chosen, setChosen] = useState(0);
  const field = useRef();
  useEffect(() => {
    if (text === '') {
      setFound(undefined);
      return undefined;
    }
    const given = new AbortController();
    const begin = setTimeout(async () => {
      try {
        setFound(await find(text, given.signal));
        setChosen(0);
      } catch {
        if (!given.signal.aborted) {
          setFound([]);
        }
      }
    }, PAUSE_MS);
    return () => {
      clearTimeout(begin);
      given.abort();
    };
  }, [text]);
  const leave = () => {
    setText('');
    setFound(undefined);
  };
  const open = (href) => {
    leave();
    field.current.blur();
    go(href);
  };
  const press = (event) => {
    const length = found?.length ?? 0;
    if (event.key === 'Escape') {
      leave();
      field.current.blur();
    } else if ((event.key === 'ArrowDown' || event.key === 'ArrowUp') && length > 0) {
      event.preventDefault();
      setChosen((chosen + (event.key === 'ArrowDown' ? 1 : length - 1)) % length);
    } else if (event.key === 'Enter' && text !== '') {
      open(found?.[chosen]?.href ?? link(['topics'], { prefix: text }));
    }
  };
  return div(
    { class: 'find', onFocusOut: (event) => event.currentTarget.contains(event.relatedTarget) || leave() },
    label({ for: 'find', class: 'unseen' }, 'Find topics and groups by how their names begin'),
    input({
      id: 'find',
      ref: field,
      type: 'search',
      placeholder: 'Find a topic or group   /',
      autocomplete: 'off',
      spellcheck: false,
      role: 'combobox',
      'aria-expanded': String(Boolean(found)),
      'aria-controls': 'found',
      'aria-activedescendant': found?.length ? `found-${chosen}` : undefined,
      value: text,
      onInput: (event) => setText(event.target.value),
      onKeyDown: press,
    }),
    found &&
      div(
        { id: 'found', class: 'found', role: 'listbox', 'aria-label': 'Found' },
        found.length === 0 && div({ class: 'none' }, 'Nothing begins so.'),
        found.map(({ name, kind, href }, index) =>
          a(
            { id: `found-${index}`, role: 'option', 'aria-selected': String(index === chosen), tabIndex: -1, href, onClick: leave },
            span({ class: 'name', dir: 'auto' }, name),
            span({ class: 'kind' }, kind),
          ),
        ),
      ),
  );
});
