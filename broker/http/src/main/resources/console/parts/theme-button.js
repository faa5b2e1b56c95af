/** Cycles through the system, light and dark themes. */
import { button, component, useState } from '../core/elements.js';

const STORAGE_KEY = 'braid.theme';
const THEMES = ['auto', 'light', 'dark'];
/** @type {Record<string, string>} */
const ICONS = { auto: '◐', light: '☀', dark: '☾' };

/** @param {string} theme */
const nameOf = (theme) => (theme === 'auto' ? 'system' : theme);

export const ThemeButton = component(() => {
  const [theme, setTheme] = useState(document.documentElement.dataset.theme ?? 'auto');
  const next = THEMES[(THEMES.indexOf(theme) + 1) % THEMES.length];
  const change = () => {
    setTheme(next);
    if (next === 'auto') {
      delete document.documentElement.dataset.theme;
    } else {
      document.documentElement.dataset.theme = next;
    }
    try {
      localStorage.setItem(STORAGE_KEY, next);
    } catch {
      // Storage is unavailable, so the choice lasts until the page is reloaded.
    }
  };
  const label = `Theme: ${nameOf(theme)}. Switch to ${nameOf(next)}`;
  return button({ type: 'button', class: 'quiet', 'aria-label': label, title: label, onClick: change }, ICONS[theme]);
});
