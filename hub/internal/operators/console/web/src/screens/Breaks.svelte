<script lang="ts">
  import { me } from '../api/operator.svelte';
  import * as finance from '../api/finance';
  import { kinds } from '../api/reconciliations';
  import { clockNow } from '../clock.svelte';
  import { duration, money, place } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import BreakActions from '../parts/BreakActions.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import TenantChoice from '../parts/TenantChoice.svelte';
  import { rows } from '../rows';
  import { filter, part, route, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  const given = (name: string) => route.query.get(name) ?? '';
  const status = $derived(given('state') || 'OPEN');
  const tenants = load(finance.tenants);
  const list = load(s => finance.breaks({
    tenant: given('tenant'), kind: given('kind'), source: given('source'), age: given('age'), state: status === 'all' ? '' : status,
    owner: given('owner') === 'me' ? me() : '', unassigned: given('owner') === 'none' || undefined, after: given('after'), limit: 100,
  }, s), c => !!c.actions, 10_000);

  let picked = $state<string[]>([]);
  const items = $derived(list.data?.items ?? []);
  const chosen = $derived(items.filter(c => picked.includes(c.id)));
  const choices = $derived([
    { name: 'kind', label: t('breaks.kind'), any: t('breaks.kind.any'), options: kinds.map(k => [k, named('break', k)]) },
    { name: 'source', label: t('breaks.source'), any: t('breaks.source.any'), options: [['books', t('place.books')], ['statement', t('sum.statement')]] },
    { name: 'owner', label: t('breaks.owner'), any: t('breaks.owner.any'), options: [...(me() ? [['me', t('breaks.owner.me')]] : []), ['none', t('breaks.owner.none')]] },
    { name: 'age', label: t('breaks.age'), any: t('breaks.age.any'), options: [1, 3, 7, 30].map(n => [`${n * 24}h`, t('breaks.age.days', { n })]) },
  ]);
</script>

<h1 tabindex="-1">{t('breaks')}</h1>
<section class="card">
  <header>
    <select aria-label={t('payment.state')} value={status} onchange={e => filter({ state: e.currentTarget.value, after: '' })}>
      {#each ['OPEN', 'CLEARED', 'CLOSED'] as s (s)}<option value={s}>{named('case', s)}</option>{/each}
      <option value="all">{t('all')}</option>
    </select>
    <TenantChoice tenants={tenants.data} value={given('tenant')} optional />
    {#each choices as c (c.name)}
      <select aria-label={c.label} value={given(c.name)} onchange={e => filter({ [c.name]: e.currentTarget.value, after: '' })}>
        <option value="">{c.any}</option>
        {#each c.options as [value, label] (value)}<option {value}>{label}</option>{/each}
      </select>
    {/each}
  </header>
  {#if chosen.length}
    <div class="bulk row"><strong>{t('breaks.selected', { n: chosen.length })}</strong><BreakActions cases={chosen} done={() => { picked = []; list.again(); }} /></div>
  {/if}
  <Answer of={list}>
    {#snippet children(page)}
      {#if items.length}
        <table class="folds" {@attach rows} aria-label={t('breaks')}>
          <thead><tr>
            <th class="pick"><input type="checkbox" aria-label={t('breaks.select.all')} checked={chosen.length === items.length} onchange={e => { picked = e.currentTarget.checked ? items.map(c => c.id) : []; }} /></th>
            <th>{t('break')}</th><th>{t('payment')}</th><th class="end">{t('break.hub')}</th><th class="end">{t('break.found')}</th><th>{t('breaks.owner')}</th><th class="end">{t('breaks.age')}</th>
          </tr></thead>
          <tbody>
            {#each items as c (c.id)}
              {const b = $derived(c.break)}
              <tr class="leads">
                <td class="pick">
                  <input type="checkbox" aria-label={t('breaks.select', { id: b.transactionId })}
                    bind:checked={() => picked.includes(c.id), on => { picked = on ? [...picked, c.id] : picked.filter(id => id !== c.id); }} />
                </td>
                <td><a data-lead href={to('/breaks/' + part(c.id))}>{named('break', b.kind)}</a>{#if c.state !== 'OPEN'}{' '}<Badge kind="case" value={c.state} />{/if}
                  <div class="soft small">{c.tenantId} · {c.date} · {place(b.place || b.source)}</div></td>
                <td class="wrap wide">{b.item?.descriptionText ?? ''}<div class="mono small">{b.transactionId}</div></td>
                <td class="end sum" data-label={t('break.hub')}>{money(b.amount, b.currency)}</td>
                <td class="end sum" data-label={b.foundAmount && t('break.found')}>{money(b.foundAmount, b.foundCurrency)}{#if b.item?.direction}<div class="soft small">{t(`item.${b.item.direction}`)}</div>{/if}</td>
                <td class="wrap">{c.owner ?? ''}</td>
                <td class="end soft push sum">{duration(Math.max(1000, (c.closedAt || clockNow()) - c.openedAt))}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={t('breaks.none')}><a href={to('/reconciliations')}>{t('breaks.none.more')}</a></Empty>{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  select { width: auto; max-width: 100%; }
  .bulk { padding: .5rem 1rem; gap: 1rem; background: var(--info-back); border-bottom: 1px solid var(--line); }
  .pick { width: 1%; min-width: 1.25rem; }
  .sum { white-space: nowrap; }
</style>
