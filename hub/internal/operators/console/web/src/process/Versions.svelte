<script lang="ts">
  // Shows how the payments of a flow's newest versions have fared, side by side. Each count leads to its payments.
  import * as payhub from '../api/payhub';
  import { count, duration } from '../format';
  import { load } from '../load.svelte';
  import Badge from '../parts/Badge.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  let { flow }: { flow: string } = $props();
  const compared = 5;
  const states = ['RECEIVED', 'RESERVED', 'IN_DOUBT', 'COMMITTED', 'ABORTED'];

  const found = load(async s => {
    const { items } = await payhub.definitions({ processDefinitionId: flow, limit: compared }, s);
    const details = await Promise.all(items.map(d => payhub.outcomes(d.processDefinitionKey, s)));
    return details.flatMap(d => (d.outcomes?.payments ? [{ version: d.version, ...d.outcomes }] : []));
  });
  const versions = $derived(found.data ?? []);
  const codes = $derived([...new Set(versions.flatMap(v => Object.keys(v.codes)))].filter(code => code).sort());
</script>

{#snippet share(v: { version: number; payments: number }, n: number | undefined, filter: Record<string, string>)}
  <td class="end">
    {#if n}<a href={to('/payments', { flow, version: String(v.version), ...filter })}>{count(n)}</a>
      <span class="soft">({((100 * n) / v.payments).toFixed(1)} %)</span>{:else}0{/if}
  </td>
{/snippet}

{#if found.problem}<Trouble problem={found.problem} again={found.again} />{/if}
{#if versions.length}
  <section class="card"><header><h2>{t('process.outcomes')}</h2></header>
    <div class="scroll"><table>
      <thead><tr><td></td>{#each versions as v (v.version)}<th class="end">{t('process.version')} {v.version}</th>{/each}</tr></thead>
      <tbody>
        {#each states.filter(state => versions.some(v => v.states[state])) as state (state)}
          <tr><td><Badge kind="payment" value={state} /></td>{#each versions as v (v.version)}{@render share(v, v.states[state], { state })}{/each}</tr>
        {/each}
        {#each codes as code (code)}
          <tr><td class="mono soft">{code}</td>{#each versions as v (v.version)}{@render share(v, v.codes[code], { state: 'ABORTED', error: code })}{/each}</tr>
        {/each}
        <tr><td>{t('process.outcomes.time')}</td>
          {#each versions as v (v.version)}<td class="end">{v.states.COMMITTED ? `${duration(v.p50Millis)} / ${duration(v.p99Millis)}` : '-'}</td>{/each}
        </tr>
      </tbody>
    </table></div>
  </section>
{/if}

<style>
  /* A count stands beside its share, so colour alone would not mark it as a link. */
  a { text-decoration: underline; }
</style>
