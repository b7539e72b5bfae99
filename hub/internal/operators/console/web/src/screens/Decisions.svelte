<script lang="ts">
  import { decisions } from '../api/decisions';
  import History from '../decision/History.svelte';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import Deploy from '../process/Deploy.svelte';
  import { rows } from '../rows';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const list = load(s => decisions({ isLatestVersion: true }, s), () => false, 5000);
</script>

<div class="row head"><h1 tabindex="-1">{t('decisions')}</h1><Deploy done={list.again} /></div>
<section class="card">
  <Answer of={list}>
    {#snippet children({ items })}
      {#if items.length}
        <table class="folds" {@attach rows} aria-label={t('decisions')}>
          <thead><tr><th>{t('process.name')}</th><th>{t('process.id')}</th><th class="end">{t('process.version')}</th></tr></thead>
          <tbody>{#each items as d (d.decisionDefinitionKey)}
            <tr class="leads"><td class="wide"><a data-lead href={to('/decisions/' + d.decisionDefinitionKey)}>{d.name || d.decisionDefinitionId}</a></td><td class="mono soft wrap">{d.decisionDefinitionId}</td><td class="end" data-label={t('process.version')}>{d.version}</td></tr>
          {/each}</tbody>
        </table>
      {:else}<Empty title={t('decisions.none')}><code>payhub deploy FILE.dmn</code></Empty>{/if}
    {/snippet}
  </Answer>
</section>
<History filter={{}} />

<style>
  .head { justify-content: space-between; }
</style>
