<script lang="ts">
  import { titleOf } from '../act/effect';
  import type { Action } from '../api/types';
  import { money } from '../format';
  import { rows } from '../rows';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Badge from './Badge.svelte';
  import PaymentLine from './PaymentLine.svelte';
  import Time from './Time.svelte';
  let { actions, payments = false }: { actions: Action[]; /** Each row names its payment. */ payments?: boolean } = $props();
</script>

<table class="folds" {@attach rows} aria-label={t('actions')}>
  <thead><tr><th>{t('action.state')}</th><th>{t('action.what')}</th><th>{t('action.by')}</th><th>{t('action.reason')}</th><th class="end">{t('action.at')}</th></tr></thead>
  <tbody>
    {#each actions as a (a.processInstanceKey)}
      <tr class="leads">
        <td><Badge kind="action" value={a.state} /></td>
        <td><a data-lead href={to('/actions/' + part(a.action.id))}>{titleOf(a)}{a.action.targets.length > 1 ? ` (${a.action.targets.length})` : ''}</a>{#if a.action.amount}{' '}<span class="whole">{money(a.action.amount.amount, a.action.amount.currency)}</span>{/if}{#if payments && a.action.targets[0]?.transactionId}<div class="soft small wrap"><PaymentLine id={a.action.targets[0].transactionId} /></div>{/if}</td>
        <td>{a.action.by}{#if a.approval}<div class="soft small">{t(a.approval.approve ? 'action.approved' : 'action.refused')} {a.approval.by}</div>{/if}</td>
        <td class="wide wrap">{a.action.reason}</td>
        <td class="end soft push"><Time at={a.action.at} absolute /></td>
      </tr>
    {/each}
  </tbody>
</table>
