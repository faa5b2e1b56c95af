/** The links to all pages, in two levels: the areas, which group the pages by task, and the pages of the current area. */
import { a, nav } from '../core/elements.js';
import { link } from '../core/router.js';

/** @typedef {[title: string, section?: string]} Page */

/** @type {[title: string, pages: Page[]][]} */
const AREAS = [
  ['Overview', [['Overview']]],
  ['Data', [['Topics', 'topics'], ['Schemas', 'schemas'], ['Rules', 'rules'], ['Erasures', 'erasures']]],
  ['Clients', [['Groups', 'groups'], ['Queues', 'queues'], ['MQTT', 'mqtt'], ['Transactions', 'transactions']]],
  ['Cluster', [['Shards', 'shards'], ['Balancer', 'balancer'], ['Storage', 'storage'], ['Mirrors', 'mirrors'], ['Configuration', 'configuration']]],
  ['Access', [['Access', 'access']]],
];

/** @param {Page} page */
const hrefOf = ([, section]) => link(section ? [section] : []);

/** @param {string | undefined} current the first part of the route */
const pagesAround = (current) => AREAS.find(([, pages]) => pages.some(([, section]) => section === current))?.[1] ?? [];

/** @param {string | undefined} current */
export const AreaLinks = (current) =>
  nav({ 'aria-label': 'Areas' }, AREAS.map(([title, pages]) => a({ href: hrefOf(pages[0]), 'aria-current': pages === pagesAround(current) ? 'true' : undefined }, title)));

/** @param {string | undefined} current */
export function PageLinks(current) {
  const pages = pagesAround(current);
  return pages.length > 1 && nav({ class: 'pages', 'aria-label': 'Pages' }, pages.map((page) => a({ href: hrefOf(page), 'aria-current': page[1] === current ? 'page' : undefined }, page[0])));
}
