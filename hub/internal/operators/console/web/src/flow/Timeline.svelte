<script lang="ts">
  // What happened, step by step. A step that is chosen shows the flow as it was then.
  import type { Event } from '../api/types';
  import { clock, duration, words } from '../format';
  import { t } from '../texts/index.svelte';
  import { multiInstance, tells } from './path';

  let { events, names, at, errors, choose }: { events: Event[]; names: Map<string, string>; at: number; errors: boolean; choose: (n: number) => void } = $props();

  const name = (e: Event) => names.get(e.elementId ?? '') ?? words(e.elementId ?? '');
  const text = (e: Event) => (errors && typeof e.value === 'string' ? e.value : '');

  interface Line { n: number; e: Event; tone: string; title: string; note: string; took: string }

  /** One line per element instance: when it was entered, and how long it took; failures and messages between them. */
  const lines = $derived.by(() => {
    const left = new Map<string, Event>();
    for (const e of events) if ((e.kind === 'COMPLETED' || e.kind === 'TERMINATED') && e.key) left.set(e.key, e);
    const all: Line[] = [];
    for (const [i, e] of events.entries()) {
      if (!tells(e) || e.kind === 'COMPLETED' || e.kind === 'TERMINATED') continue;
      // A money task fails its job in order to wait. The payment's timeline says what for.
      if (!errors && e.kind === 'JOB_FAILED' && e.type?.startsWith('payhub.payment.')) continue;
      const line: Line = { n: i + 1, e, tone: 'calm', title: name(e), note: '', took: '' };
      if (e.kind === 'ENTERED') {
        const end = e.key ? left.get(e.key) : undefined;
        line.tone = !end ? 'busy' : end.kind === 'COMPLETED' ? 'good' : 'calm';
        line.took = end ? (end.at > e.at ? duration(end.at - e.at) : '') : t('timeline.now');
        if (e.type === multiInstance) line.title += ` (${t('timeline.multi')})`;
        if (end?.kind === 'TERMINATED') line.note = t('timeline.ended');
      } else if (e.kind === 'JOB_FAILED') Object.assign(line, { tone: 'wait', title: t('timeline.failed', { name: name(e) }), note: text(e) });
      else if (e.kind === 'INCIDENT') Object.assign(line, { tone: 'bad', title: t('timeline.incident', { name: name(e) }), note: text(e) });
      else if (e.kind === 'INCIDENT_RESOLVED') Object.assign(line, { tone: 'good', title: t('timeline.resolved', { name: name(e) }) });
      else if (e.kind === 'MESSAGE_CORRELATED') Object.assign(line, { tone: 'good', title: t('timeline.message', { name: e.name ?? '' }) });
      else Object.assign(line, { title: t('timeline.shortened') });
      all.push(line);
    }
    return all;
  });
  const current = $derived(lines.findLast(l => l.n <= at)?.n);
  let list = $state<HTMLElement>();
  // A poll that brings no new step must not scroll the list back while the user reads it.
  $effect(() => {
    void names; // they come later than the history, and make lines longer
    const chosen = current && list?.querySelector<HTMLElement>(`[data-n="${current}"]`);
    if (chosen && list) {
      const box = chosen.getBoundingClientRect(), around = list.getBoundingClientRect();
      if (box.top < around.top || box.bottom > around.bottom) list.scrollTop += box.top - around.top - around.height / 2;
    }
  });
</script>

<ol bind:this={list} aria-label={t('timeline')}>
  {#each lines as l (l.n)}
    <li class={{ later: l.n > at, chosen: l.n === current }}>
      <button type="button" class="plain" data-n={l.n} aria-current={l.n === current ? 'step' : undefined} onclick={() => choose(l.n)}>
        <i class={l.tone}></i>
        <span class="what"><span>{l.title}</span>{#if l.note}<span class="note">{l.note}</span>{/if}</span>
        <span class="when"><span class="soft">{clock(l.e.at)}</span>{#if l.took}<span>{l.took}</span>{/if}</span>
      </button>
    </li>
  {/each}
</ol>

<style>
  ol { overflow-y: auto; position: relative; padding: .35rem; }
  button { display: grid; grid-template-columns: .6rem minmax(0, 1fr) auto; gap: .6rem; align-items: baseline; width: 100%; min-height: 0; padding: .3rem .6rem; text-align: left; white-space: normal; font-size: var(--s); }
  i { width: .6rem; height: .6rem; border-radius: 50%; background: var(--edge); align-self: start; margin-top: .3rem; }
  i.good { background: var(--good); }
  i.wait { background: var(--wait); }
  i.bad { background: var(--bad); border-radius: 2px; }
  i.busy { background: none; border: 2px solid var(--link); }
  .what { display: grid; }
  .note { color: var(--soft); overflow-wrap: anywhere; }
  .when { display: grid; justify-items: end; font-size: var(--xs); }
  .later { opacity: .6; }
  .chosen button { background: var(--info-back); }
</style>
