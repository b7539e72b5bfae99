// Where the reader is. Filters live in the address, so that a list can be sent to a colleague.
export const base = '/console';

let path = $state('/');
let query = $state.raw(new URLSearchParams());
let moves = $state(0);

function read() {
  path = location.pathname.slice(base.length).replace(/\/+$/, '') || '/';
  query = new URLSearchParams(location.search);
}
read();
addEventListener('popstate', () => { read(); moves++; });

export const route = {
  get path() { return path; },
  get query() { return query; },
  /** Counts the moves from page to page, so that the focus can follow. */
  get moves() { return moves; },
};

/** The address of a page of the console; values are escaped. */
export function to(path: string, parameters: Record<string, string | undefined> = {}): string {
  const q = new URLSearchParams(Object.entries(parameters).filter((p): p is [string, string] => !!p[1]));
  return base + path + (q.size ? '?' + q : '');
}

/** A part of a path. */
export const part = encodeURIComponent;

/** Goes to an address that to made. */
export function go(address: string, replace = false) {
  if (replace) history.replaceState(null, '', address);
  else history.pushState(null, '', address);
  const before = path;
  read();
  if (path !== before) { moves++; scrollTo(0, 0); }
}

/** Sets one filter of the page that is open; an empty one is left out. */
export function filter(changes: Record<string, string>) {
  const q = new URLSearchParams(query);
  for (const [name, value] of Object.entries(changes)) value ? q.set(name, value) : q.delete(name);
  go(base + path + (q.size ? '?' + q : ''), true);
}

/** Follows links within the console without loading the page anew. */
export function followLinks(event: MouseEvent) {
  const link = (event.target as Element | null)?.closest?.('a');
  if (!link || event.defaultPrevented || event.button || event.metaKey || event.ctrlKey || event.shiftKey || link.target || link.origin !== location.origin) return;
  if (link.pathname !== base && !link.pathname.startsWith(base + '/')) return;
  event.preventDefault();
  go(link.pathname + link.search);
}

/** Matches the path against a pattern such as /payments/:id, and gives the parts. */
export function match(pattern: string): Record<string, string> | null {
  const wanted = pattern.split('/'), have = path.split('/');
  if (wanted.length !== have.length) return null;
  const found: Record<string, string> = {};
  for (const [i, w] of wanted.entries()) {
    if (w.startsWith(':')) {
      try { found[w.slice(1)] = decodeURIComponent(have[i]); } catch { return null; }
    } else if (w !== have[i]) return null;
  }
  return found;
}
