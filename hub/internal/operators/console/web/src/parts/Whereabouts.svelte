<script lang="ts">
  // Who has or owes the money of a paid payment now, and the payments that have moved it since.
  import { correct, recover, undo, writeOff } from '../act/corrections';
  import * as payhub from '../api/payhub';
  import type { MoneyPart, Transfer } from '../api/types';
  import { idOf, isReturnOfPayout, money } from '../format';
  import { load } from '../load.svelte';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';
  import ActButton from './ActButton.svelte';
  import Answer from './Answer.svelte';
  import Badge from './Badge.svelte';

  let { transfer: x, subject }: { transfer: Transfer; subject: string } = $props();
  const id = $derived(idOf(x));
  const found = load(s => payhub.whereabouts(id, s), c => !!c.actions, 5000);
  const isOwn = (p: MoneyPart) => p.transactionId === x.transactionId;
  /** A part under the id that a request needs for its payment. */
  const target = (p: MoneyPart): MoneyPart => (isOwn(p) ? { ...p, transactionId: id } : p);
  /** The payee of a refund, or of a payout's return, is the customer who had paid. */
  function hasComeBack(p: MoneyPart): boolean {
    if (p.role !== 'payee') return false;
    if (isOwn(p)) return isReturnOfPayout(x);
    const kind = found.data?.linked.find(l => l.transactionId === p.transactionId)?.kind;
    const isPayout = !!x.details?.legs?.some(l => l.id === 'payee' && l.rail);
    return kind === 'refund' || (kind === 'return' && isPayout);
  }
  const undoable = $derived.by(() => {
    const kind = x.details?.summary?.kind;
    if (!found.data) return false;
    if (kind === 'assignment' || kind === 'correction') return found.data.held.some(isOwn);
    // A recovery, which a write-off is too, credits no account. Only a linked payment shows that all of it was undone.
    const whole = money(x.amount, x.currency);
    return kind === 'recovery' && !found.data.linked.some(l => money(l.amount.amount, l.amount.currency) === whole);
  });
</script>

{#snippet holding(p: MoneyPart, verb: 'whereabouts.has' | 'whereabouts.owes')}
  <span class="what wrap">
    {t(p.account ? verb : 'whereabouts.owed', { account: p.account ?? '', amount: money((p.net ?? p.amount).amount, p.amount.currency) })}
    {#if p.refundFees}{t('whereabouts.refundFees', { fee: money(p.refundFees.amount, p.refundFees.currency) })}{/if}
    <span class="soft small">{hasComeBack(p) ? t('legs.back.payee') : named('legs.role', p.role)} · {p.tenantId}</span>
  </span>
{/snippet}

<section class="card" aria-label={t('whereabouts')}>
  <header>
    <h2>{t('whereabouts')}</h2>
    {#if undoable}<ActButton act={undo(id, subject, x.currency)} done={found.again}>{t('draw.undo')}</ActButton>{/if}
  </header>
  <Answer of={found} lines={1}>
    {#snippet children({ held, paidOut = [], owed, linked })}
      <ul>
        {#each paidOut as p, i (i)}
          <li class="wrap">
            {t('whereabouts.paidOut', { amount: money(p.amount.amount, p.amount.currency), rail: p.rail ?? '' })}
            <span class="soft small">{hasComeBack(p) ? t('legs.back.payee') : named('legs.role', p.role)} · {p.tenantId}</span>
          </li>
        {/each}
        {#each held as p, i (i)}
          <li class="row">
            {@render holding(p, 'whereabouts.has')}
            <ActButton act={correct(target(p))} done={found.again}>{t('draw.correct')}</ActButton>
          </li>
        {/each}
        {#each owed as p, i (i)}
          <li class="row">
            {@render holding(p, 'whereabouts.owes')}
            <ActButton act={recover(target(p))} done={found.again}>{t('draw.recover')}</ActButton>
            <ActButton act={writeOff(target(p))} done={found.again}>{t('draw.write-off')}</ActButton>
          </li>
        {/each}
        {#if !held.length && !paidOut.length && !owed.length}<li class="soft">{t('whereabouts.none')}</li>{/if}
      </ul>
      {#if linked.length}
        <h3>{t('whereabouts.linked')}</h3>
        <ul aria-label={t('whereabouts.linked')}>
          {#each linked as l (l.transactionId)}
            <li class="row">
              <a class="what wrap" href={to('/payments/' + part(l.transactionId))}>{named('kind', l.writeOff ? 'write-off' : l.kind)}{l.grant ? ` (${l.grant})` : ''}, {money(l.amount.amount, l.amount.currency)}</a>
              <Badge kind="payment" value={l.state} />
            </li>
          {/each}
        </ul>
      {/if}
    {/snippet}
  </Answer>
</section>

<style>
  li { padding: .5rem 1rem; }
  .what { flex: 1 1 12rem; }
  h3 { padding: .6rem 1rem 0; border-top: 1px solid var(--line); }
</style>
