// Runs before the page is drawn, so that a chosen theme does not flash in the other one first.
(() => {
  let theme;
  try {
    theme = localStorage.getItem('braid.theme');
  } catch {
    // A browser that keeps nothing shows the system's theme.
  }
  if (theme === 'light' || theme === 'dark') {
    document.documentElement.dataset.theme = theme;
  }
})();
