// The keys that work everywhere. Letters do nothing while somebody writes.
import type { Key } from './texts/index.svelte';
import { step } from './rows';

/** g and then one of these goes to a page. */
export const places: Record<string, string> = { o: '/', p: '/payments', b: '/batches', t: '/tasks', i: '/incidents', m: '/inbox', f: '/processes', w: '/workers', a: '/actions', c: '/cluster' };

/** What ? shows. */
export const known: [string, Key][] = [
  ['/', 'keys.search'], ['↑ ↓', 'keys.rows'], ['Enter', 'keys.enter'], ['r', 'keys.retry'], ['d', 'keys.decide'], ['Esc', 'keys.escape'],
  ['g o', 'overview'], ['g p', 'payments'], ['g b', 'batches'], ['g t', 'tasks'], ['g i', 'incidents'], ['g m', 'inbox'], ['g f', 'processes'], ['g w', 'workers'], ['g a', 'actions'], ['g c', 'cluster'], ['?', 'keys'],
];

let waits = 0; // until when a letter after g counts

/** Does what a key stands for. */
export function pressed(e: KeyboardEvent, does: { keys: () => void; go: (path: string) => void }) {
  const target = e.target as HTMLElement;
  if (e.defaultPrevented || e.metaKey || e.ctrlKey || e.altKey || document.querySelector('dialog[open]')) return;
  if (e.key === 'Escape' && target.id === 'search') target.blur();
  if (target.closest('input:not([type="range"]), textarea, select, [contenteditable]')) return;
  const second = performance.now() < waits && places[e.key];
  waits = 0;
  if (second) {
    does.go(second);
  } else if (e.key === '/') {
    const field = document.querySelector<HTMLInputElement>('#search');
    field?.focus();
    field?.select();
  } else if (e.key === '?') {
    does.keys();
  } else if (e.key === 'g') {
    waits = performance.now() + 1500;
    return;
  } else if ((e.key === 'ArrowDown' || e.key === 'j' || e.key === 'ArrowUp' || e.key === 'k') && target.tagName !== 'INPUT') {
    if (!step(e.key === 'ArrowDown' || e.key === 'j' ? 1 : -1)) return;
  } else {
    // A page names the key of a button itself.
    const button = /^[a-z]$/.test(e.key) && document.querySelector<HTMLButtonElement>(`main button[data-key="${e.key}"]:not(:disabled)`);
    if (!button) return;
    button.click();
  }
  e.preventDefault();
}
