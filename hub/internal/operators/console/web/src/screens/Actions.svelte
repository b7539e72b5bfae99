<script lang="ts">
  import * as payhub from '../api/payhub';
  import { load } from '../load.svelte';
  import ActionRows from '../parts/ActionRows.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import { filter, route } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const state = $derived(route.query.get('state') ?? '');
  const list = load(s => payhub.actions({ state, after: route.query.get('after') ?? '', limit: 50 }, s), c => !!c.actions);
</script>

<h1 tabindex="-1">{t('actions')}</h1>
<section class="card">
  <header><p class="soft about">{t('actions.about')}</p>
    <button type="button" aria-pressed={state === 'WAITING'} onclick={() => filter({ state: state === 'WAITING' ? '' : 'WAITING', after: '' })}>{t('actions.waiting')}</button>
  </header>
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}<ActionRows payments actions={page.items} />{:else}<Empty title={state ? t('actions.none.waiting') : t('actions.none')}>{t('actions.none.more')}</Empty>{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  .about { margin-right: auto; }
  button[aria-pressed="true"] { background: var(--info-back); border-color: var(--link); color: var(--link); }
</style>
