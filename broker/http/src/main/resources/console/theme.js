// Applies the saved theme before the first paint, to avoid a flash of the wrong theme.
(() => {
  let theme;
  try {
    theme = localStorage.getItem('braid.theme');
  } catch {
    // Storage is unavailable, so the system theme applies.
  }
  if (theme === 'light' || theme === 'dark') {
    document.documentElement.dataset.theme = theme;
  }
})();
