/** Begins: the frame around all pages, and which page belongs to an address. */
import { a, component, div, header, img, main, nav, render, button, useEffect, useRef, useState } from './core/elements.js';
import { link, useAddress } from './core/address.js';
import { onReach } from './core/api.js';
import { Find } from './parts/find.js';
import { Keys } from './parts/keys.js';
import { Notes } from './parts/notes.js';
import { ThemeButton } from './parts/theme-button.js';
import { Overview } from './pages/overview.js';
import { Topics } from './pages/topics.js';
import { Topic } from './pages/topic.js';
import { Groups } from './pages/groups.js';
import { Group } from './pages/group.js';
import { Shards } from './pages/shards.js';
import { Configuration } from './pages/configuration.js';
import { Empty } from './parts/states.js';

const SECTIONS = [
  ['Overview', []],
  ['Topics', ['topics']],
  ['Groups', ['groups']],
  ['Shards', ['shards']],
  ['Configuration', ['configuration']],
];

function page({ parts, query }) {
  const [section, name] = parts;
  switch (section) {
    case undefined:
      return Overview();
    case 'topics':
      return name === undefined ? Topics({ query }) : Topic({ key: name, name, tab: parts[2], query });
    case 'groups':
      return name === undefined ? Groups({ query }) : Group({ key: name, id: name, query });
    case 'shards':
      return Shards({ query });
    case 'configuration':
      return Configuration({ query });
    default:
      return Empty({ title: 'There is no such page', children: a({ href: link([]) }, 'To the overview') });
  }
}

/** Says so once, for all parts of a page that wait. */
const Unreachable = component(() => {
  const [gone, setGone] = useState(false);
  useEffect(() => onReach((answers) => setGone(!answers)), []);
  return div({ role: 'status' }, gone && div({ class: 'gone' }, 'This node does not answer. The page goes on by itself when it does.'));
});

const Frame = component(() => {
  const address = useAddress();
  const [keys, showKeys] = useState(false);
  const content = useRef();
  const where = address.parts.join('/');
  const first = useRef(true);
  useEffect(() => {
    const heading = content.current.querySelector('h1');
    document.title = [heading?.textContent, 'Braid'].filter(Boolean).join(' · ');
    if (!first.current) {
      scrollTo(0, 0);
      heading?.focus({ preventScroll: true });
    }
    first.current = false;
  }, [where]);
  return [
    button({ type: 'button', class: 'skip', onClick: () => content.current.focus() }, 'To the content'),
    header(
      { class: 'head' },
      a({ class: 'brand', href: link([]) }, img({ src: 'icon.svg', alt: '', width: 22, height: 22 }), 'Braid'),
      nav(
        { 'aria-label': 'Sections' },
        SECTIONS.map(([title, parts]) => a({ href: link(parts), 'aria-current': address.parts[0] === parts[0] ? 'page' : undefined }, title)),
      ),
      Find(),
      div(
        { class: 'tools' },
        ThemeButton(),
        button({ type: 'button', class: 'quiet', 'aria-label': 'List of keys', title: 'Keys (?)', onClick: () => showKeys(true) }, '?'),
      ),
    ),
    Unreachable(),
    main({ ref: content, tabIndex: -1 }, page(address)),
    Notes(),
    Keys({ shown: keys, show: showKeys }),
  ];
});

render(Frame(), document.getElementById('console'));
