<script lang="ts">
  import * as payhub from '../api/payhub';
  import { amount } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import Time from '../parts/Time.svelte';
  import { exceptionOf } from '../reasons';
  import { rows } from '../rows';
  import { filter, part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const all = $derived(route.query.get('all') === '1');
  const list = load(s => payhub.inbox({ open: all ? undefined : true, withoutBreaks: true, after: route.query.get('after') ?? '', limit: 50 }, s), () => true, 10_000);
</script>

<h1 tabindex="-1">{t('inbox')}</h1>
<section class="card">
  <header><p class="soft about">{t('inbox.about')}</p>
    <div class="row" role="group" aria-label={t('payment.state')}><button type="button" aria-pressed={!all} onclick={() => filter({ all: '', after: '' })}>{t('inbox.open')}</button><button type="button" aria-pressed={all} onclick={() => filter({ all: '1', after: '' })}>{t('all')}</button></div>
  </header>
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" {@attach rows} aria-label={t('inbox')}>
          <thead><tr><th>{t('inbox.outcome')}</th><th>{t('inbox.what')}</th><th>{t('inbox.from')}</th><th class="end">{t('payment.amount')}</th><th>{t('payment.reason')}</th><th class="end">{t('inbox.since')}</th></tr></thead>
          <tbody>{#each page.items as m (m.processInstanceKey)}
            <tr class="leads">
              <td><Badge kind="inbox" value={m.outcome} /></td>
              <td><a data-lead href={to('/inbox/' + part(m.key))}>{m.name}</a></td>
              <td class="wrap">{m.source}{' '}<span class="soft small">{m.channel}</span></td>
              <td class="end">{#if m.facts.amount?.amount}{amount(m.facts.amount.amount, m.facts.amount.currency)} <span class="soft">{m.facts.amount.currency}</span>{/if}</td>
              <td class="soft small wide wrap">{exceptionOf(m)}</td>
              <td class="end soft push"><Time at={m.since} /></td>
            </tr>
          {/each}</tbody>
        </table>
      {:else}<Empty title={all ? t('inbox.empty') : t('inbox.none')}>{t('inbox.none.more')}</Empty>{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  .about { margin-right: auto; }
  button[aria-pressed="true"] { background: var(--info-back); border-color: var(--link); color: var(--link); }
</style>
