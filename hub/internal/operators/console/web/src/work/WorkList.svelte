<script lang="ts">
  // Everything that waits for an operator, oldest first, with what the user can do about it now.
  import { ask } from '../act/ask.svelte';
  import { actOf, needsItsPage } from '../act/offers';
  import * as payhub from '../api/payhub';
  import { type Problem, problemOf } from '../api/problem';
  import type { Cluster, Offer, Work, WorkItem } from '../api/types';
  import { count } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Menu from '../parts/Menu.svelte';
  import More from '../parts/More.svelte';
  import Said from '../parts/Said.svelte';
  import Time from '../parts/Time.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { filter, route, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';
  import { amountsOf, labelOf, pageOf } from './item';
  import ItemText from './ItemText.svelte';

  /** counts are those of all tenants. */
  let { counts = [], tenant, findings }: { counts?: Work[]; tenant: string; findings: Cluster['findings'] } = $props();

  const pageSize = 20;
  const kind = $derived(route.query.get('kind') ?? '');
  const after = $derived(route.query.get('after') ?? '');
  const list = load(s => payhub.workItems({ tenant, kind, after, limit: pageSize }, s), c => !!(c.actions || c.incidents), 5000);
  const kinds = $derived([...new Set([...counts.map(w => w.kind), kind])].filter(Boolean));
  let problem = $state.raw<Problem>();

  function choiceOf(name: string): string {
    const n = counts.find(w => w.kind === name && !w.unknown)?.count;
    return named('work', name) + (n && !tenant ? ` (${count(n)})` : '');
  }

  /** The store lags behind a request, and no event follows one that starts no action. */
  function refresh() {
    list.again();
    setTimeout(list.again, 1000);
  }

  async function take(item: WorkItem, offer: Offer) {
    problem = undefined;
    try { ask(await actOf(item, offer), refresh); } catch (thrown) { problem = problemOf(thrown); }
  }
</script>

{#snippet choice(item: WorkItem, offer: Offer)}
  {const page = $derived(pageOf(item))}
  {#if page && needsItsPage(item, offer)}<a class={['button', { main: offer.main }]} href={page}>{labelOf(item, offer)}…</a>
  {:else}<button type="button" class={{ main: offer.main }} onclick={() => take(item, offer)}>{labelOf(item, offer)}</button>{/if}
{/snippet}

<section class="card" aria-label={t('needs')}>
  <header>
    <h2>{t('needs')}</h2>
    <select aria-label={t('work.kind')} value={kind} onchange={e => filter({ kind: e.currentTarget.value, after: '' })}>
      <option value="">{t('work.kinds')}</option>
      {#each kinds as name (name)}<option value={name}>{choiceOf(name)}</option>{/each}
    </select>
  </header>
  {#each findings as f, i (i)}<p class="finding {f.level}"><strong><Said lead={`said.${f.level}`} text={f.what} /></strong> <Said text={f.cure} /> <a href={to('/cluster')}>{t('cluster')}</a></p>{/each}
  {#if problem}<Trouble {problem} />{/if}
  <Answer of={list} lines={2}>
    {#snippet children({ items, unreadable, next })}
      {#if unreadable.length}<p class="finding wrap">{t('work.unreadable', { kinds: unreadable.map(name => named('work', name)).join(', ') })}</p>{/if}
      {#if items.length}
        <ul>
          {#each items as item (item.id)}
            {const page = $derived(pageOf(item))}
            <li>
              <div class="what wrap">
                <ItemText {item} {page} />
                {#if item.evidence}<div class="evidence"><ItemText item={item.evidence} /></div>{/if}
                <p class="soft small">{[named('work', item.kind), item.tenantId].filter(Boolean).join(' · ')}{#if item.since}{' · '}<Time at={item.since} />{/if}</p>
                {#each item.unchecked ?? [] as offer (offer.id)}<p class="wait small">{t('work.unchecked', { offer: labelOf(item, offer), error: offer.error })}</p>{/each}
              </div>
              <strong class="wrap">{amountsOf(item)}</strong>
              {#if item.offers.length}
                {const main = $derived(item.offers.find(o => o.main))}
                {const others = $derived(item.offers.filter(o => o !== main))}
                <div class="row small">
                  {#if main}{@render choice(item, main)}{/if}
                  {#if item.offers.length === 1 && !main}{@render choice(item, others[0])}
                  {:else if others.length}
                    <Menu label={t(main ? 'work.others' : 'work.choose')}>{#each others as offer (offer.id)}{@render choice(item, offer)}{/each}</Menu>
                  {/if}
                </div>
              {/if}
            </li>
          {/each}
        </ul>
      {:else if list.problem}
        <p class="none soft">{t('work.unknown')}</p>
      {:else if kind || after || next}
        {#if !unreadable.length && !next}<p class="none soft">{t('work.none')}</p>{/if}
      {:else if !unreadable.length && !findings.length}
        <p class="none row"><svg viewBox="0 0 16 16" aria-hidden="true"><path d="m3 8.5 3.2 3.2L13 5" /></svg> <strong>{t('needs.none')}</strong></p>
      {/if}
      <More {next} />
    {/snippet}
  </Answer>
</section>

<style>
  select { width: auto; max-width: 100%; }
  li { display: flex; flex-wrap: wrap; gap: .35rem 1rem; padding: .6rem 1rem; }
  li + li { border-top: 1px solid var(--line); }
  .what { flex: 1 1 16rem; }
  .evidence { margin-block: .3rem; padding-left: .7rem; border-left: 3px solid var(--line); }
  li .row { flex-basis: 100%; }
  li button, .button { white-space: normal; }
  .none { padding: .9rem 1rem; }
  .finding { padding: .5rem .75rem; margin: .6rem 1rem; border-radius: 6px; background: var(--wait-back); }
  .finding.bad { background: var(--bad-back); color: var(--text); }
  svg { width: 1.2rem; height: 1.2rem; fill: none; stroke: var(--good); stroke-width: 2; }
</style>
