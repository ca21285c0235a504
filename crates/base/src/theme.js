// The button for light and dark colours, which all pages share.

/* global localStorage, matchMedia */
/* exported startTheme */

/** Browsers can forbid storage on file: URLs. */
function storedTheme(value) {
  try {
    if (value !== undefined) localStorage.setItem('highwater-theme', value);
    return localStorage.getItem('highwater-theme');
  } catch {
    return null;
  }
}

function startTheme(button) {
  const root = document.documentElement;
  const preferred = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  const apply = (theme) => {
    root.dataset.theme = theme;
    button.textContent = theme === 'dark' ? '☀ Light' : '☾ Dark';
    button.setAttribute('aria-label', theme === 'dark' ? 'Light colours' : 'Dark colours');
  };
  apply(storedTheme() ?? preferred);
  button.hidden = false;
  button.addEventListener('click', () => {
    const theme = root.dataset.theme === 'dark' ? 'light' : 'dark';
    apply(theme);
    storedTheme(theme);
  });
}
