<script lang="ts">
  // The layout of a sheet with other columns than the template's: what each column is, and what all rows share.
  import { untrack } from 'svelte';
  import type { Layout, Sheet } from '../api/batches';
  import { rails } from '../api/rails';
  import { load } from '../load.svelte';
  import { t } from '../texts/index.svelte';

  let { sheet, tenant, file, busy, send }: { sheet: Sheet; tenant: string; file: string; busy: boolean; send: (layout: Layout) => void } = $props();
  const fields = [
    'ignore', 'payee_identifier', 'amount', 'payee_name', 'request_id', 'note', 'bank_code', 'currency', 'payee_dfsp_id', 'payee_identifier_type',
    'payee_street', 'payee_building', 'payee_post_code', 'payee_town', 'payee_region', 'payee_country',
    'payer_identifier', 'payer_identifier_type', 'payer_name', 'payment_mode', 'id',
  ] as const;
  const types = ['MSISDN', 'ACCOUNT_ID', 'IBAN', 'EMAIL', 'PERSONAL_ID', 'BUSINESS', 'DEVICE', 'ALIAS'] as const;
  const known = load(rails);
  const ownRails = $derived((known.data?.items ?? []).filter(r => r.tenantId === tenant).map(r => r.id));

  const { layout: last, remembered } = untrack(() => sheet);
  const columns = $state((last.columns ?? []).map(c => ({ ...c, field: c.field || 'ignore' })));
  let open = $state(!remembered);
  let payerType = $state(last.payer?.partyIdType.toUpperCase() || 'ACCOUNT_ID');
  let payer = $state(last.payer?.partyIdentifier ?? '');
  let payeeType = $state(last.payeeType?.toUpperCase() || 'MSISDN');
  let currency = $state(last.currency ?? '');
  let rail = $state(last.payeeDfspId ?? '');

  const has = (field: string) => columns.some(c => c.field === field);
  const shared = (field: string, value: string) => (has(field) ? '' : value.trim());
  const complete = $derived(has('payee_identifier') && has('amount'));

  function submit(e: SubmitEvent) {
    e.preventDefault();
    send({
      columns, payer: { partyIdType: shared('payer_identifier_type', payerType), partyIdentifier: shared('payer_identifier', payer) },
      payeeType: shared('payee_identifier_type', payeeType), currency: shared('currency', currency), payeeDfspId: shared('payee_dfsp_id', rail),
    });
  }
</script>

{#snippet typeOptions()}{#each types as type (type)}<option value={type}>{t(`sheet.type.${type}`)}</option>{/each}{/snippet}

<form class="stack" onsubmit={submit} aria-label={t('sheet')}>
  <details bind:open>
    <summary class="wrap">{t(remembered ? 'sheet.remembered' : 'sheet.columns', { file })}</summary>
    <div class="grid">
      {#each columns as column, i (i)}
        <div>
          <label>
            <span class="wrap">{column.heading}</span>
            <select bind:value={column.field}>{#each fields as field (field)}<option value={field}>{t(`sheet.field.${field}`)}</option>{/each}</select>
          </label>
          <p class="soft small cut">{sheet.examples[i]?.join(', ')}</p>
        </div>
      {/each}
    </div>
  </details>
  <div>
    <h3>{t(remembered ? 'sheet.shared.last' : 'sheet.shared')}</h3>
    <div class="grid">
      {#if !has('payer_identifier_type')}<label><span>{t('sheet.payerType')}</span><select bind:value={payerType}>{@render typeOptions()}</select></label>{/if}
      {#if !has('payer_identifier')}
        <label><span>{t('payment.payer')}</span><input type="text" required autocomplete="off" spellcheck="false" bind:value={payer} /></label>
      {/if}
      {#if !has('payee_identifier_type')}<label><span>{t('sheet.payeeType')}</span><select bind:value={payeeType}>{@render typeOptions()}</select></label>{/if}
      {#if !has('currency')}
        <label><span>{t('sheet.field.currency')}</span><input type="text" required maxlength="3" autocomplete="off" bind:value={currency} /></label>
      {/if}
      {#if !has('payee_dfsp_id')}
        <label>
          <span>{t('sheet.field.payee_dfsp_id')}</span>
          <input type="text" list="batch-places" autocomplete="off" spellcheck="false" placeholder={t('sheet.routes')} bind:value={rail} />
          <datalist id="batch-places">{#each ownRails as name (name)}<option value={name}></option>{/each}</datalist>
        </label>
      {/if}
    </div>
  </div>
  <div class="row">
    <button type="submit" class="main" disabled={busy || !complete}>{t(busy ? 'act.busy' : 'sheet.continue')}</button>
    {#if !complete}<p class="soft">{t('sheet.incomplete')}</p>{/if}
  </div>
</form>

<style>
  form { padding: .9rem 1rem; border-top: 1px solid var(--line); }
  summary { cursor: pointer; font-weight: 600; }
  .grid { display: grid; grid-template-columns: repeat(auto-fill, minmax(12rem, 1fr)); gap: .6rem; margin-top: .5rem; }
  .grid > * { min-width: 0; }
</style>
