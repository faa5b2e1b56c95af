/** The node's configuration, with the description and source of each value. */
import { component, h1 } from '../core/elements.js';
import { url } from '../core/api.js';
import { useLoad } from '../core/load.js';
import { Settings } from '../parts/settings.js';
import { loaded } from '../parts/states.js';

/** @import { Loaded } from '../core/load.js' */

export const Configuration = component((/** @type {{ query: Ui.Query }} */ { query }) => {
  /** @type {Loaded<{ settings: Api.Setting[] }>} */
  const configuration = useLoad(url(['configuration']));
  return [h1({ tabIndex: -1 }, 'Configuration'), loaded(configuration, ({ settings }) => Settings({ settings, parts: ['configuration'], query }))];
});
