export type Theme = 'system' | 'light' | 'dark';
const place = 'payhub.theme';
const known: Theme[] = ['system', 'light', 'dark'];
let theme = $state<Theme>(known.find(k => k === localStorage.getItem(place)) ?? 'system');
apply();

function apply() {
  if (theme === 'system') delete document.documentElement.dataset.theme;
  else document.documentElement.dataset.theme = theme;
}

export const appearance = {
  known,
  get theme() { return theme; },
  set theme(wanted: Theme) { theme = wanted; localStorage.setItem(place, wanted); apply(); },
};
