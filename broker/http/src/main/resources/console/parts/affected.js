/** The parts of a confirmation that name the affected topics and settings. */
import { component, div, p, span, strong } from '../core/elements.js';
import { url } from '../core/api.js';
import { useLoad } from '../core/load.js';
import { withUnit } from '../core/units.js';
import { loaded } from './states.js';

/** @import { Loaded } from '../core/load.js' */

const MAX_NAMES = 10;

/**
 * @param {string[]} names may have duplicates
 * @param {boolean} [more] whether the list is incomplete
 */
export function AffectedTopics(names, more = false) {
  const distinct = [...new Set(names)];
  const rest = more || distinct.length > MAX_NAMES ? ' and more' : '';
  return distinct.length > 0 && p('Topics: ', span({ class: 'name' }, distinct.slice(0, MAX_NAMES).join(', ')), rest);
}

export const TopicsWithPrefix = component((/** @type {{ prefix: string }} */ { prefix }) => {
  /** @type {Loaded<Api.TopicPage>} */
  const list = useLoad(url(['topics'], { prefix, limit: MAX_NAMES + 1 }));
  return loaded(list, ({ topics }) => AffectedTopics(topics.map(({ name }) => name)) || p('No topic that you may see has this prefix.'));
});

/** @type {(key: string, value: string | null | undefined) => string} */
const shown = (key, value) => (value === null || value === undefined ? 'inherited' : (withUnit(key, value) ?? value));

/**
 * Lists the settings whose values change.
 * @param {Record<string, string | null>} current
 * @param {Record<string, string | null>} changes null removes a setting
 */
export const SettingChanges = (current, changes) =>
  Object.entries(changes)
    .filter(([key, value]) => value !== current[key])
    .map(([key, value]) => div({ class: 'name' }, `${key}: from ${shown(key, current[key])} to `, strong(shown(key, value))));
