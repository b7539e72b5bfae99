import type { Attachment } from 'svelte/attachments';

/** The link that a row leads to. */
const leads = 'tr.leads a[data-lead]';

/** Moves to the next or the last row of the list that the focus is in; without focus, to the first row of the page. */
export function step(by: number): boolean {
  const here = document.activeElement;
  const list = here?.closest('table') ?? document.querySelector('main table:has(tr.leads)');
  const rows = [...(list?.querySelectorAll<HTMLElement>(leads) ?? [])];
  if (!rows.length) return false;
  const at = rows.findIndex(r => r.closest('tr')!.contains(here));
  rows[at < 0 ? 0 : Math.max(0, Math.min(rows.length - 1, at + by))].focus();
  return true;
}

/** Makes whole rows lead where their link does, without taking selected text or other buttons away. */
export const rows: Attachment<HTMLElement> = table => {
  const click = (e: MouseEvent) => {
    const target = e.target as Element;
    if (target.closest('a, button, input, label') || String(getSelection())) return;
    target.closest('tr')?.querySelector<HTMLElement>('a[data-lead]')?.click();
  };
  table.addEventListener('click', click);
  return () => table.removeEventListener('click', click);
};
