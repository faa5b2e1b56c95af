/** Light, dark, or as the system has it. */
import { button, component, useState } from '../core/elements.js';

const KEY = 'braid.theme';
const THEMES = ['auto', 'light', 'dark'];
const SIGNS = { auto: '◐', light: '☀', dark: '☾' };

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
      localStorage.setItem(KEY, next);
    } catch {
      // It lasts as long as the page then.
    }
  };
  const label = `Colours: ${theme === 'auto' ? "the system's" : theme}. Change to ${next}`;
  return button({ type: 'button', class: 'quiet', 'aria-label': label, title: label, onClick: change }, SIGNS[theme]);
});
