<script lang="ts">
  import { endRule } from '../act/bookings';
  import * as finance from '../api/finance';
  import type { List } from '../api/types';
  import { money, place } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import TenantChoice from '../parts/TenantChoice.svelte';
  import Time from '../parts/Time.svelte';
  import { rows } from '../rows';
  import { filter, part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const tenants = load(finance.tenants);
  const tenant = $derived(route.query.get('tenant') ?? tenants.data?.[0]?.id ?? '');
  const given = (name: string) => route.query.get(name) ?? '';
  const list = load(s => (tenant ? finance.days(tenant, { after: given('after'), from: given('from'), to: given('to') }, s) : Promise.resolve<List<finance.Day>>({ items: [] })), c => !!c.actions, 10_000);
  const rules = load(s => (tenant ? finance.rules(tenant, s) : Promise.resolve([])), c => !!c.actions, 10_000);
  const lastSigned = $derived(list.data?.items.find(d => d.signature)?.date);
</script>

<h1 tabindex="-1">{t('days')}</h1>
<section class="card">
  <header><TenantChoice tenants={tenants.data} value={tenant} />
    {#each ['from', 'to'] as const as name (name)}<label class="row">{t(`days.${name}`)}<input type="date" value={given(name)} onchange={e => filter({ [name]: e.currentTarget.value, after: '' })} /></label>{/each}
    {#if given('from') && lastSigned}<a class="button" href="{finance.dayPath(tenant, lastSigned)}/journal.csv?bom=true&from={part(given('from'))}" download="{tenant}-{given('from')}-{lastSigned}-journal.csv">{t('days.journal')}</a>{/if}
    <a class="button" href={to('/reconciliations', { tenant })}>{t('days.reconcile')}</a></header>
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" {@attach rows} aria-label={t('days')}>
          <thead><tr><th>{t('run.date')}</th><th>{t('payment.state')}</th><th>{t('day.prepared')}</th><th>{t('day.signed')}</th><th class="end">{t('action.at')}</th></tr></thead>
          <tbody>
            {#each page.items as d (d.date)}
              <tr class="leads">
                <td><a data-lead href={to(`/days/${part(tenant)}/${d.date}`)}>{d.date}</a></td>
                <td><Badge kind="day" value={d.state} />{#if d.changed}{' '}<Badge kind="day" value="CHANGED" />{/if}</td>
                <td class="wrap">{d.signature?.preparedBy ?? ''}</td>
                <td class="wrap">{d.signature?.signedBy ?? ''}</td>
                <td class="end soft push">{#if d.signature}<Time at={d.signature.signedAt} absolute />{/if}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={t('days.none')}><p>{t('days.none.more')}</p></Empty>{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>
{#if rules.data?.length}
  <section class="card rules"><header><h2>{t('rules')}</h2></header>
    <table aria-label={t('rules')}><tbody>{#each rules.data as r (r.breakId)}
      <tr><td class="wrap"><a href={to('/breaks/' + part(r.breakId))}>{r.rule.descriptionText}</a>
        <div class="soft small">{place(r.place)} · {t(`breaks.${r.kind}`)} · {t('rules.limit')} {money(r.rule.limit, r.amount.currency)}</div></td>
        <td class="end"><ActButton act={endRule(tenant, r)} done={rules.again}>{t('breaks.end-rule')}</ActButton></td></tr>
    {/each}</tbody></table>
  </section>
{/if}

<style>
  .rules { margin-top: 1rem; }
  input { width: auto; }
  .button:last-child { margin-left: auto; }
</style>
