<script lang="ts">
  import { readAmount } from '../amounts';
  import * as payhub from '../api/payhub';
  import { requestStates, states } from '../api/types';
  import { startOfDay, zone } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import TransferRows from '../parts/TransferRows.svelte';
  import { codeOfReason, reasonTexts } from '../reasons';
  import { filter, go, route, to } from '../route.svelte';
  import { named, t, type Key } from '../texts/index.svelte';

  const fields: { name: string; label: Key; type?: string }[] = [
    { name: 'party', label: 'payments.party' }, { name: 'amount', label: 'payment.amount' }, { name: 'currency', label: 'payments.currency' },
    { name: 'anyTenant', label: 'payments.tenant' }, { name: 'reference', label: 'payments.reference' }, { name: 'error', label: 'payments.error' },
    { name: 'flow', label: 'payments.flow' }, { name: 'version', label: 'process.version' }, { name: 'createdBy', label: 'payments.createdBy' },
    { name: 'from', label: 'payments.from', type: 'date' }, { name: 'to', label: 'payments.to', type: 'date' },
  ];
  const given = (name: string) => route.query.get(name) ?? '';
  const requests = $derived(given('requests') === 'true');
  const title = $derived(t(requests ? 'requests' : 'payments'));
  /** An amount may be pasted with its currency. A link has the API's form, which both languages accept. */
  const currency = $derived((/[a-z]{3}$/i.exec(given('amount').trim())?.[0] ?? given('currency')).trim().toUpperCase());
  const amount = $derived(readAmount(given('amount'), currency));
  const query = $derived({
    requests: given('requests'), state: given('state'), after: given('after'),
    ...Object.fromEntries(fields.map(f => [f.name, f.type ? startOfDay(given(f.name)) : given(f.name).trim()])),
    amount: amount.value ?? '', currency, error: given('error') && codeOfReason(given('error').trim()),
  });
  const chosen = $derived(given('state').split(',').filter(Boolean));
  const filtered = $derived(requests || chosen.length > 0 || fields.some(f => given(f.name)));
  const list = load(s => payhub.transfers({ ...query, limit: 50 }, s), c => !!(c.transfers || c.incidents));

  let more = $state(fields.some(f => given(f.name))); // on a small screen the fields are there when they are wanted
  let soon: ReturnType<typeof setTimeout>;
  let typed: Record<string, string> = {}; // A user may go on to the next field within the delay.
  function narrow(name: string, value: string) {
    clearTimeout(soon);
    typed[name] = value;
    soon = setTimeout(() => { filter({ ...typed, after: '' }); typed = {}; }, 350);
  }
  function toggle(state: string) {
    const next = chosen.includes(state) ? chosen.filter(s => s !== state) : [...chosen, state];
    filter({ state: next.join(','), after: '' });
  }
  const download = $derived('/api/v1/transfers.csv?bom=true&' + new URLSearchParams(Object.entries(query).filter(([k, v]) => v && k !== 'after')));
</script>

<div class="row head"><h1 tabindex="-1">{title}</h1><a class="button" href={download} download="payments.csv">{t('payments.csv')}</a></div>
<section class="card">
  <form onsubmit={e => e.preventDefault()} aria-label={t('payments.filter')}>
    <div class="row states" role="group" aria-label={t('payment.state')}>
      {#each requests ? requestStates : states as s (s)}<button type="button" aria-pressed={chosen.includes(s)} onclick={() => toggle(s)}>{named(requests ? 'request' : 'payment', s)}</button>{/each}
      <button type="button" class="requests" aria-pressed={requests} onclick={() => filter({ requests: requests ? '' : 'true', state: '', after: '' })}>{t('requests')}</button>
      {#if filtered}<button type="button" class="plain clear" onclick={() => go(to('/payments'))}>{t('payments.clear')}</button>{/if}
    </div>
    <button type="button" class="plain more" aria-expanded={more} onclick={() => { more = !more; }}>{t('payments.more')}</button>
    <div class={['fields', { more }]}>
      {#each fields as f (f.name)}<label class={f.name}><span>{t(f.label, { zone: zone(new Date()) })}</span><input type={f.type ?? 'text'} value={given(f.name)} list={f.name === 'error' ? 'reasons' : undefined} class={{ unset: f.type && !given(f.name) }} autocomplete="off" spellcheck="false" oninput={e => narrow(f.name, e.currentTarget.value)} /></label>{/each}
    </div>
    <datalist id="reasons">{#each reasonTexts() as text (text)}<option value={text}></option>{/each}</datalist>
  </form>
  <Answer of={list} lines={12}>
    {#snippet children(page)}
      {#if amount.problem}
        <p class="bad wrap problem" role="alert">{amount.problem}</p>
      {:else if page.items.length}
        <TransferRows transfers={page.items} label={title} />
      {:else if filtered}
        <Empty title={t('payments.none')}>{t('payments.none.more')}</Empty>
      {:else}
        <Empty title={t('payments.empty')}><p>{t('payments.empty.more')}</p><code>payhub payment create --help</code></Empty>
      {/if}
      {#if !amount.problem}<More next={page.next} />{/if}
    {/snippet}
  </Answer>
</section>

<style>
  .head { justify-content: space-between; }
  form { display: grid; gap: .75rem; padding: .9rem 1rem; border-bottom: 1px solid var(--line); }
  .states button { min-height: 1.8rem; border-radius: 2rem; font-size: var(--s); }
  .states button[aria-pressed="true"] { background: var(--info-back); border-color: var(--link); color: var(--link); font-weight: 600; }
  .states .requests { margin-left: 1rem; }
  .states .clear { margin-left: auto; color: var(--link); }
  .fields { display: grid; grid-template-columns: 1.3fr .8fr .65fr .95fr 1.2fr 1.1fr 1.3fr 1.3fr; gap: .6rem; }
  .unset:not(:focus)::-webkit-datetime-edit { opacity: 0; }
  .problem { padding: 1rem; }
  label { min-width: 0; }
  button.more { display: none; }
  @media (max-width: 75rem) { .fields { grid-template-columns: repeat(4, minmax(0, 1fr)); } }
  @media (max-width: 44rem) { button.more { display: block; justify-self: start; color: var(--link); } .fields { display: none; grid-template-columns: 1fr 1fr; } .fields.more { display: grid; } .party, .reference { grid-column: span 2; } }
</style>
