// The secrets of the keys that this tab has made. They are only in memory, and outlast a move to another page.
export interface Kept { tenant: string; client: string; id: string; secret: string }

let kept = $state.raw<Kept[]>([]);

export const secrets = {
  of: (tenant: string) => kept.filter(k => k.tenant === tenant),
  keep(key: Kept) { kept = [...kept, key]; },
  forget(id: string) { kept = kept.filter(k => k.id !== id); },
};
