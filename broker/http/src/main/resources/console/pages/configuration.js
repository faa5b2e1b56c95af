/** How the node is configured, with what each key means and where its value comes from. */
import { component, h1 } from '../core/elements.js';
import { url } from '../core/api.js';
import { useLoad } from '../core/load.js';
import { Settings } from '../parts/settings.js';
import { loaded } from '../parts/states.js';

export const Configuration = component(({ query }) => {
  const configuration = useLoad(url(['configuration']));
  return [h1({ tabIndex: -1 }, 'Configuration'), loaded(configuration, ({ settings }) => Settings({ settings, parts: ['configuration'], query }))];
});
