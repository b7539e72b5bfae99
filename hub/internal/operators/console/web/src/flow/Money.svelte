<script lang="ts">
  // Where the money is: at the payer's ledger, on its way, or at the payee's, in the words of what the ledgers answered.
  import type { Leg, Movement, Transfer } from '../api/types';
  import { isReturnOfPayout, money, nameOf, shownState } from '../format';
  import { reasonOf } from '../reasons';
  import { t, type Key } from '../texts/index.svelte';

  let { transfer: x }: { transfer: Transfer } = $props();
  const moves = $derived(new Map((x.details?.movements ?? []).map((m): [string, Movement] => [m.operation, m])));
  const outcome = (o: string) => moves.get(o)?.outcome;
  // Of a collection a late success says that the payer has paid; of any other payment, that the payee was paid.
  const collected = $derived(!!x.tenantId && moves.get('hold')?.source === 'scheme');
  const movedLate = (atScheme: boolean) => !!x.late && (atScheme ? x.state !== 'ABORTED' : x.state === 'COMMITTED');

  interface Side { text: Key; tone: string }
  const leg = (id: string) => x.details?.legs?.find(l => l.id === id);
  const last = (id: string) => x.details?.movements?.findLast(m => m.leg === id || m.operation === 'transfer');
  // Only the operations of a payment with legs have a state. Its legs then say where the money is.
  const byLegs = $derived(!!x.details?.movements?.some(m => m.state));
  const unknownDebits: Record<string, Key> = { hold: 'money.hold.unknown', book: 'money.book.unknown', release: 'money.release.unknown' };
  function debitSide(state: Leg['state'] | undefined, m?: Movement): Side {
    if (state === 'done') return { text: 'money.debited', tone: 'good' };
    if (state === 'held') return { text: 'money.held', tone: 'busy' };
    if (state === 'open') return { text: unknownDebits[m?.operation ?? ''] ?? 'money.debit.unknown', tone: 'wait' };
    if (m?.operation === 'release') return { text: 'money.released', tone: 'calm' };
    if (m?.operation === 'hold' && m.state === 'rejected') return { text: 'money.refused', tone: 'calm' };
    return { text: 'money.untouched', tone: 'calm' };
  }
  function creditSide(l: Leg | undefined, m?: Movement): Side {
    if (l?.role === 'suspense' && x.details?.suspense && shownState(x) !== 'IN_SUSPENSE') return { text: 'money.suspense.left', tone: 'calm' };
    if (l?.state === 'done') return l.role === 'suspense' ? { text: 'money.suspense', tone: 'wait' } : { text: 'money.credited', tone: 'good' };
    if (l?.state === 'open') return { text: 'money.credit.unknown', tone: 'wait' };
    if (m?.state === 'rejected' && m.leg) return { text: 'money.credit.refused', tone: 'calm' };
    return { text: x.endedAt ? 'money.none' : 'money.nothing', tone: 'calm' };
  }
  const payer = $derived.by((): Side => {
    if (byLegs) return debitSide(leg('payer')?.state, last('payer'));
    if (!x.tenantId) return { text: 'money.elsewhere', tone: 'calm' };
    // The status has the last word: a hold check or an operator may have settled what the flow's own results leave open.
    if (x.state === 'COMMITTED') return { text: 'money.debited', tone: 'good' };
    if (x.state === 'ABORTED' && outcome('hold') && outcome('hold') !== 'rejected') return { text: 'money.released', tone: 'calm' };
    if (movedLate(collected)) return { text: 'money.debited', tone: 'good' };
    if (outcome('book') === 'done') return { text: 'money.debited', tone: 'good' };
    if (outcome('release') === 'done') return { text: 'money.released', tone: 'calm' };
    if (outcome('book') === 'unknown') return { text: 'money.book.unknown', tone: 'wait' };
    if (outcome('release') === 'unknown') return { text: 'money.release.unknown', tone: 'wait' };
    if (outcome('hold') === 'done') return { text: 'money.held', tone: 'busy' };
    if (outcome('hold') === 'unknown') return { text: 'money.hold.unknown', tone: 'wait' };
    if (outcome('hold') === 'rejected') return { text: 'money.refused', tone: 'calm' };
    return { text: 'money.untouched', tone: 'calm' };
  });
  const payee = $derived.by((): Side => {
    if (byLegs) return creditSide(leg('payee'), last('payee'));
    if (x.state === 'ABORTED' && outcome('credit') !== 'rejected') return { text: 'money.none', tone: 'calm' };
    if (x.state === 'COMMITTED' || movedLate(!collected)) return { text: 'money.credited', tone: 'good' };
    if (outcome('credit') === 'done') return { text: 'money.credited', tone: 'good' };
    if (outcome('credit') === 'unknown') return { text: 'money.credit.unknown', tone: 'wait' };
    if (outcome('credit') === 'rejected') return { text: 'money.credit.refused', tone: 'calm' };
    return { text: x.endedAt ? 'money.none' : 'money.nothing', tone: 'calm' };
  });
  const why = (o: string[]) => o.map(k => moves.get(k)).find(m => m?.code && m.outcome !== 'done')?.code;
  // One operation may serve both sides, and only one of them has rejected it.
  const rejection = (side: string) => (last(side)?.operation !== 'transfer' || (x.details?.summary?.failure?.side ?? side) === side ? last(side)?.code : undefined);
  const sides = $derived([
    { role: (isReturnOfPayout(x) ? 'legs.back.payer' : 'payment.payer') as Key, who: nameOf(x, 'payer'), tenant: x.tenantId || x.details?.payer.dfspId, account: x.details?.payer.account, sum: x.details?.debit, side: payer, reason: byLegs ? rejection('payer') : why(['release', 'book', 'hold']) },
    { role: (isReturnOfPayout(x) ? 'legs.back.payee' : 'payment.payee') as Key, who: nameOf(x, 'payee'), tenant: x.payeeTenantId || x.details?.payee.dfspId, account: x.details?.payee.account, sum: leg('payee')?.amount, side: payee, reason: byLegs ? rejection('payee') : why(['credit']) },
  ]);
</script>

<div class="money" aria-label={t('money')} role="group">
  {#each sides as s, i (s.role)}
    {#if i}<svg viewBox="0 0 48 16" class={payee.tone} aria-hidden="true"><path d="M1 8h44" stroke-dasharray={payee.tone === 'good' ? undefined : '4 4'} /><path d="m39 2 6 6-6 6" /></svg>{/if}
    <div class="side" data-tone={s.side.tone}>
      <p class="soft small">{t(s.role)} · {s.tenant}</p>
      <p class="who wrap">{s.who}{#if s.account}{' '}<span class="soft small">{t('money.account', { account: s.account })}</span>{/if}</p>
      <p class="state">{t(s.side.text, { amount: money((s.sum ?? x).amount, (s.sum ?? x).currency) })}</p>
      {#if s.reason && s.side.tone !== 'good'}<p class="soft small wrap">{reasonOf(s.reason)}</p>{/if}
    </div>
  {/each}
</div>

<style>
  .money { display: grid; grid-template-columns: minmax(0, 1fr) 3rem minmax(0, 1fr); gap: 1rem; align-items: center; padding: 1rem; }
  .side { padding: .75rem 1rem; border: 1px solid var(--line); border-left: 4px solid var(--edge); border-radius: 6px; align-self: stretch; }
  .who { font-weight: 600; }
  .state { margin-top: .3rem; font-weight: 600; }
  .who span { font-weight: 400; }
  [data-tone="good"] { border-left-color: var(--good); .state { color: var(--good); } }
  [data-tone="wait"] { border-left-color: var(--wait); .state { color: var(--wait); } }
  [data-tone="busy"] { border-left-color: var(--link); .state { color: var(--link); } }
  svg { width: 3rem; fill: none; stroke: var(--edge); stroke-width: 2; }
  svg.good { stroke: var(--good); }
  @media (max-width: 44rem) { .money { grid-template-columns: minmax(0, 1fr); gap: .5rem; } svg { transform: rotate(90deg); margin: .6rem auto; } }
</style>
