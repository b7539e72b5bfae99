<script lang="ts">
  // The fields of a statement's layout. changed is called for those that describe the table.
  import { type Layout, statuses } from '../api/reconciliations';
  import { t } from '../texts/index.svelte';

  let { layout = $bindable(), changed }: { layout: Layout; changed: () => void } = $props();
  const choices = $derived({
    dateOrder: [['dmy', '31/12/2026'], ['mdy', '12/31/2026']],
    decimalMark: [['.', '1,234.50'], [',', '1.234,50']],
    signs: (['negative-out', 'positive-out', 'none'] as const).map(value => [value, t(`layout.signs.${value}`)]),
    fees: (['included', 'extra'] as const).map(value => [value, t(`layout.fees.${value}`)]),
  });
  const examples = { reference: 'IMPS-{ref}-*', dateFormat: 'DDMMMYYYY', end: '', encoding: 'windows-1250', separator: 'tab', sheet: '' };
  const lines = (text: string) => text.split('\n').map(line => line.trim()).filter(Boolean);
</script>

<div class="fields" oninput={changed}>
  {#each ['reference', 'end', 'dateFormat', 'encoding', 'separator', 'sheet'] as const as name (name)}
    <label><span>{t(`layout.${name}`)}</span><input bind:value={layout[name]} placeholder={examples[name]} /></label>
  {/each}
  {#each ['dateOrder', 'decimalMark', 'signs', 'fees'] as const as name (name)}
    <label><span>{t(`layout.${name}`)}</span><select bind:value={layout[name]}>
      <option value="">{t('layout.dateOrder.any')}</option>
      {#each choices[name] as [value, text] (value)}<option {value}>{text}</option>{/each}
    </select></label>
  {/each}
  {#each ['out', 'in', ...statuses] as const as name (name)}
    <label><span>{t(`layout.marks.${name}`)}</span><input bind:value={layout.words[name]} /></label>
  {/each}
  {#each ['opening', 'closing', 'totals', 'ignore'] as const as name (name)}
    <label><span>{t(`layout.${name}`)}</span>
      <textarea rows="2" value={layout[name].join('\n')} onchange={e => { layout[name] = lines(e.currentTarget.value); }}></textarea></label>
  {/each}
  <label><span>{t('layout.headerLine')}</span><input type="number" min="0" bind:value={layout.headerLine} /></label>
  {#each ['noHeader', 'continued'] as const as name (name)}
    <label class="row"><input type="checkbox" bind:checked={layout[name]} />{t(`layout.${name}`)}</label>
  {/each}
</div>
<p class="soft small">{t('layout.words.hint')}</p>
<div class="fields">
  {#each ['currency', 'rail', 'account', 'window', 'saveAs'] as const as name (name)}
    <label><span>{t(`layout.${name}`)}</span><input bind:value={layout[name]} /></label>
  {/each}
</div>

<style>
  .fields { display: grid; grid-template-columns: repeat(auto-fill, minmax(12rem, 1fr)); gap: .6rem 1rem; margin: .6rem 0; }
  label { max-width: 100%; }
</style>
