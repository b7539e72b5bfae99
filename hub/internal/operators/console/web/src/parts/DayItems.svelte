<script lang="ts">
  // What one figure of a day adds up.
  import * as finance from '../api/finance';
  import { money, place } from '../format';
  import { load } from '../load.svelte';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';
  import Answer from './Answer.svelte';
  import Dialog from './Dialog.svelte';

  let { day, position: p, line, close }: { day: finance.DayFigures; position: finance.Position; line: string; close: () => void } = $props();
  let after = $state('');
  const category = $derived(line === 'adjustments' ? 'write-offs' : line === 'fees' && p.place !== 'books' ? 'charges' : line);
  const list = load(s => finance.dayItems(day, { place: p.place, currency: p.currency, category, after }, s));
  const earlier = $derived((day.entries ?? []).filter(e => line === 'adjustments' && e.date !== day.date && e.place === p.place && e.currency === p.currency));
  const address = (x: finance.DayItem) => (x.processInstanceKey ? '/payments/' + part(x.processInstanceKey) : x.breakId && '/breaks/' + part(x.breakId));
</script>

<Dialog title="{named('position', line)}: {place(p.place)}" {close} wide>
  <p class="soft small">{t('day.items')}</p>
  <Answer of={list}>
    {#snippet children(page)}
      <table><tbody>
        {#each earlier as e, i (i)}
          <tr><td><a href={to(`/days/${part(day.tenantId)}/${e.date}`)} onclick={close}>{e.date}</a> {named('position', e.category)}</td><td class="end">{money(e.amount, p.currency)}</td></tr>
        {/each}
        {#each page.items as x, i (i)}
          {const link = $derived(address(x))}
          <tr><td class="wrap">{x.descriptionText ?? ''}<div class="mono small">{#if link}<a href={to(link)}>{x.reference}</a>{:else}{x.reference}{/if}</div></td><td class="end">{money(x.amount, p.currency)}</td></tr>
        {:else}{#if !earlier.length}<tr><td class="soft">{t('day.items.none')}</td></tr>{/if}{/each}
      </tbody></table>
      {#if after}<button type="button" onclick={() => { after = ''; }}>{t('pages.first')}</button>{/if}
      {#if page.next}<button type="button" onclick={() => { after = page.next ?? ''; }}>{t('pages.next')}</button>{/if}
    {/snippet}
  </Answer>
</Dialog>

<style>
  td:first-child { padding-left: 0; }
  td.end { padding-right: 0; white-space: nowrap; }
</style>
