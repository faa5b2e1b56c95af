/** The entry point: the layout shared by all pages, and the routing table. */
import { a, component, div, header, img, main, p, render, button, useErrorBoundary, useLayoutEffect, useRef, useState } from './core/elements.js';
import { link, useRoute } from './core/router.js';
import { onReachabilityChange } from './core/api.js';
import { AreaLinks, PageLinks } from './parts/navigation.js';
import { Search } from './parts/search.js';
import { Shortcuts } from './parts/shortcuts.js';
import { Toasts } from './parts/toast.js';
import { ThemeButton } from './parts/theme-button.js';
import { Overview } from './pages/overview.js';
import { Topics } from './pages/topics.js';
import { Topic } from './pages/topic.js';
import { Groups } from './pages/groups.js';
import { Group } from './pages/group.js';
import { Queue, Queues } from './pages/queues.js';
import { Mqtt } from './pages/mqtt.js';
import { Transaction, Transactions } from './pages/transactions.js';
import { Schemas } from './pages/schemas.js';
import { Subject } from './pages/subject.js';
import { Rules } from './pages/rules.js';
import { Mirror, Mirrors } from './pages/mirrors.js';
import { Access } from './pages/access.js';
import { Shards } from './pages/shards.js';
import { Balancer } from './pages/balancer.js';
import { ObjectStorage } from './pages/storage.js';
import { Erasures, Receipt } from './pages/erasures.js';
import { Configuration } from './pages/configuration.js';
import { Empty } from './parts/states.js';

/** @param {import('./core/router.js').Route} route */
function page({ parts, query }) {
  const [section, name] = parts;
  switch (section) {
    case undefined:
      return Overview();
    case 'topics':
      return name === undefined ? Topics({ query }) : Topic({ key: name, name, tab: parts[2], query });
    case 'groups':
      return name === undefined ? Groups({ query }) : Group({ key: name, id: name, query });
    case 'queues':
      return name === undefined ? Queues({ query }) : Queue({ key: name, id: name, tab: parts[2], query });
    case 'mqtt':
      return Mqtt({ query });
    case 'schemas':
      return name === undefined ? Schemas({ query }) : Subject({ key: name, name, query });
    case 'transactions':
      return name === undefined ? Transactions({ query }) : Transaction({ key: name, id: name });
    case 'rules':
      return Rules({ query });
    case 'mirrors':
      return name === undefined ? Mirrors() : Mirror({ key: name, name });
    case 'access':
      return Access({ tab: name, query });
    case 'shards':
      return Shards();
    case 'balancer':
      return Balancer();
    case 'storage':
      return ObjectStorage();
    case 'erasures':
      return name === undefined ? Erasures({ query }) : Receipt({ key: name, id: name });
    case 'configuration':
      return Configuration({ query });
    default:
      return Empty({ title: 'Page not found', children: a({ href: link([]) }, 'Go to the overview') });
  }
}

/** An exception during rendering would otherwise stop all further updates, including navigation. */
const Page = component((/** @type {{ route: import('./core/router.js').Route }} */ { route }) => {
  const [error, reset] = useErrorBoundary((thrown) => reportError(thrown));
  useLayoutEffect(() => () => error && reset(), [error, location.hash]);
  return error ? Empty({ title: 'The console cannot show this page', children: p(`${error}. The command line and the HTTP API have the same data.`) }) : page(route);
});

/** One banner for the whole page, instead of an error in each component. */
const OfflineBanner = component(() => {
  const [offline, setOffline] = useState(false);
  useLayoutEffect(() => onReachabilityChange((reachable) => setOffline(!reachable)), []);
  return div({ role: 'status' }, offline && div({ class: 'offline' }, 'This node is not responding. The page will reconnect automatically.'));
});

const Layout = component(() => {
  const route = useRoute();
  const [shortcutsOpen, setShortcutsOpen] = useState(false);
  /** @type {Ui.Ref<HTMLElement>} */
  const content = useRef(null);
  const path = route.parts.join('/');
  const isFirstPage = useRef(true);
  // Moves the focus immediately, so that it never leaves a field in which the user has started to type.
  useLayoutEffect(() => {
    const heading = content.current?.querySelector('h1');
    document.title = [heading?.textContent, 'Braid'].filter(Boolean).join(' · ');
    if (!isFirstPage.current) {
      scrollTo(0, 0);
      heading?.focus({ preventScroll: true });
    }
    isFirstPage.current = false;
  }, [path]);
  return [
    button({ type: 'button', class: 'skip', onClick: () => content.current?.focus() }, 'Skip to content'),
    header(
      { class: 'head' },
      a({ class: 'brand', href: link([]) }, img({ src: 'icon.svg', alt: '', width: 22, height: 22 }), 'Braid'),
      AreaLinks(route.parts[0]),
      Search(),
      div(
        { class: 'tools' },
        ThemeButton(),
        button({ type: 'button', class: 'quiet', 'aria-label': 'Keyboard shortcuts', title: 'Keyboard shortcuts (?)', onClick: () => setShortcutsOpen(true) }, '?'),
      ),
    ),
    PageLinks(route.parts[0]),
    OfflineBanner(),
    main({ ref: content, tabIndex: -1 }, Page({ route })),
    Toasts(),
    Shortcuts({ open: shortcutsOpen, setOpen: setShortcutsOpen }),
  ];
});

render(Layout(), /** @type {HTMLElement} */ (document.getElementById('console')));
