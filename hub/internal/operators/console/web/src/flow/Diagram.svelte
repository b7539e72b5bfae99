<script lang="ts">
  import { onMount, type Snippet } from 'svelte';
  import { model as fetchModel } from '../api/payhub';
  import { type Problem, problemOf } from '../api/problem';
  import Trouble from '../parts/Trouble.svelte';
  import { language, t } from '../texts/index.svelte';
  import { translated } from './translated';
  import type { Drawing, Model, Sign } from './viewer';

  let { definition, process, marks, signs, label, ready, picked, reveal, tool }: {
    definition: string;
    /** The id of the process, because a file may have several. */
    process: string;
    marks: [string, string][];
    signs: Sign[];
    label: string;
    ready?: (model: Model) => void;
    picked?: (element: string) => void;
    reveal?: string;
    /** One more button beside those of the view. */
    tool?: Snippet;
  } = $props();

  let place = $state<HTMLElement>();
  let drawing = $state.raw<Drawing>();
  let drawn = $state('');
  let problem = $state.raw<Problem>();
  let turn = $state(0);
  /** The address of the model with its automatic layout, if it has one. */
  let saved = $state('');
  // The property is renewed with each poll. Drawing the model again would reset the user's zoom, position and open sub-process.
  const wanted = $derived(definition);

  onMount(() => {
    let gone = false;
    import('./viewer').then(({ Drawing }) => {
      if (gone || !place) return;
      const d = new Drawing(place);
      d.picked(id => picked?.(id));
      drawing = d;
    }, thrown => { problem = problemOf(thrown); });
    return () => { gone = true; drawing?.end(); };
  });

  $effect(() => {
    const d = drawing, key = wanted;
    void [turn, language()];
    if (!d) return;
    let stale = false, address = '';
    problem = undefined;
    fetchModel(key).then(async xml => {
      const { layOut } = await import('./viewer');
      const laidOut = await layOut(xml, process);
      if (stale) return;
      const model = await d.show(translated(laidOut ?? xml));
      if (stale) return;
      if (laidOut) saved = address = URL.createObjectURL(new Blob([laidOut], { type: 'application/octet-stream' }));
      drawn = key;
      ready?.(model);
    }).catch(thrown => { if (!stale) problem = problemOf(thrown); });
    return () => { stale = true; saved = ''; URL.revokeObjectURL(address); };
  });
  $effect(() => { if (drawing && drawn === definition) drawing.mark(marks); });
  $effect(() => { if (drawing && drawn === definition) drawing.sign(signs); });
  $effect(() => { if (drawing && drawn === definition && reveal) drawing.reveal(reveal); });
</script>

<div class="diagram">
  <div class="drawing" bind:this={place} role="group" aria-label={label}></div>
  {#if problem}<Trouble {problem} again={() => turn++} />{:else if drawn !== definition}<p class="soft pulse" role="status">{t('diagram.loading')}</p>{/if}
  <div class="tools" role="group" aria-label={t('diagram.view')}>
    <button type="button" onclick={() => drawing?.zoom(1.25)} aria-label={t('diagram.larger')} title={t('diagram.larger')}>+</button>
    <button type="button" onclick={() => drawing?.zoom(0.8)} aria-label={t('diagram.smaller')} title={t('diagram.smaller')}>−</button>
    <button type="button" onclick={() => drawing?.fit()} title={t('diagram.fit')}>{t('diagram.fit.short')}</button>
    {@render tool?.()}
    {#if saved}<a class="button" href={saved} download="{process}.bpmn">{t('diagram.save')}</a>{/if}
    <span class="soft small">{t('diagram.pan')}</span>
  </div>
</div>

<style>
  .diagram { position: relative; height: 100%; min-height: 18rem; }
  .drawing { position: absolute; inset: 0; overflow: hidden; }
  p { position: absolute; inset: 0; display: grid; place-items: center; }
  .tools { position: absolute; left: .75rem; bottom: .75rem; display: flex; flex-wrap: wrap; gap: .25rem; }
  .tools span { align-self: center; padding: 0 .4rem; border-radius: 4px; background: var(--card); }
  .tools :global(:is(button, a)) { min-height: 1.75rem; min-width: 1.75rem; padding: 0 .5rem; font-size: var(--s); }

  /* bpmn-js sets colours at each shape; what stands for a meaning overrides them here. */
  .drawing :global(.went .djs-visual > :is(rect, circle, polygon, path):first-child) { stroke: var(--good) !important; }
  .drawing :global(.went.djs-shape .djs-visual > :is(rect, circle, polygon):first-child) { fill: var(--good-back) !important; }
  .drawing :global(.went.djs-connection .djs-visual > path) { stroke: var(--good) !important; stroke-width: 2.5px !important; }
  .drawing :global(.terminated.djs-shape .djs-visual > :is(rect, circle, polygon):first-child) { fill: var(--sunk) !important; }
  .drawing :global(.here.djs-shape .djs-visual > :is(rect, circle, polygon):first-child) { stroke: var(--press) !important; stroke-width: 3px !important; fill: var(--info-back) !important; }
  .drawing :global(.stuck.djs-shape .djs-visual > :is(rect, circle, polygon):first-child) { stroke: var(--bad) !important; stroke-width: 3px !important; fill: var(--bad-back) !important; }
  .drawing :global(.chosen.djs-shape .djs-outline) { visibility: visible !important; stroke: var(--link) !important; stroke-width: 2px; }
  .drawing :global(.djs-element.selected .djs-outline) { visibility: hidden; }
  .drawing :global([data-element-id$='_label'] .djs-label) { paint-order: stroke; stroke: var(--card); stroke-width: 3px; stroke-linejoin: round; }
  .drawing :global(.djs-shape) { cursor: pointer; }
  .drawing :global(.sign) { display: block; height: 20px; border-radius: 10px; font: 600 12px/18px system-ui, sans-serif; text-align: center; white-space: nowrap; color: var(--text); background: var(--sunk); border: 1px solid var(--edge); }
  .drawing :global(.sign.bad) { color: #fff; background: #b3261e; border-color: #b3261e; }
  .drawing :global(.sign.wait) { color: var(--wait); background: var(--wait-back); border-color: var(--wait); }
  .drawing :global(.sign.busy) { color: #fff; background: #1f5fbf; border-color: #1f5fbf; }
  .drawing :global(.bjs-drilldown) { min-height: 0; padding: 0; border: 0; background: var(--press); fill: #fff; }
  .drawing :global(.bjs-breadcrumbs) { display: none; position: absolute; top: .75rem; left: .75rem; gap: 1rem; padding: .1rem .5rem; background: var(--card); }
  .drawing :global(.bjs-breadcrumbs-shown .bjs-breadcrumbs) { display: flex; }
  .drawing :global(.bjs-breadcrumbs li:not(:last-child) a) { cursor: pointer; }
  .drawing :global(.bjs-breadcrumbs li:last-child a) { color: var(--text); text-decoration: none; }
  /* The watermark stays, in the colours of the page. */
  .drawing :global(.bjs-powered-by svg) { color: var(--soft) !important; }
</style>
