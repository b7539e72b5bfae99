<script lang="ts">
  import { readAmount } from '../amounts';
  import * as payhub from '../api/payhub';
  import type { Found } from '../api/types';
  import { idOf, words } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Empty from '../parts/Empty.svelte';
  import Rejections from '../parts/Rejections.svelte';
  import Said from '../parts/Said.svelte';
  import TransferRows from '../parts/TransferRows.svelte';
  import { withoutListedRefunds } from '../refunds';
  import { go, part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const text = $derived(route.query.get('q') ?? '');
  /** The server reads an amount only in its English form. Any other text, such as a phone number with spaces, is sent as it is. */
  function forServer(typed: string): string {
    const [, number, currency] = /^([\d\s]+,\d+|[\d\s]+(?= [A-Z]{3}$))(?: ([A-Z]{3}))?$/.exec(typed) ?? [];
    const value = number && readAmount(number, currency).value;
    return value ? `${value} ${currency ?? ''}`.trim() : typed;
  }
  const found = load(async s => {
    const f = await payhub.search(forServer(text), s);
    return { ...f, transactionRequests: withoutListedRefunds(f.transactionRequests, f.transfers) };
  });

  const size = (f: Found) => f.transfers.length + f.transactionRequests.length + f.instances.length + f.incidents.length + f.inbound.length + (f.others?.length ?? 0)
    + (f.rejections?.length ?? 0);
  const most = 10; // the server's limit for each list
  const cut = (f: Found) => [f.transfers, f.transactionRequests, f.instances, f.incidents, f.inbound, f.rejections ?? []].some(list => list.length >= most);
  // What is found alone is what was looked for. A payment comes with its instance; then the payment counts.
  $effect(() => {
    const f = found.data;
    if (!f || found.busy) return;
    const other = f.others?.find(hit => hit.id === text.trim() && hit.kind !== 'keys' || size(f) === 1); // A client may have a customer's name.
    if (other) go(to(`/${other.kind}/${part(other.id)}`), true);
    else if (!f.others && !f.rejections && f.transfers.length === 1 && !f.transactionRequests.length && !f.inbound.length) go(to('/payments/' + part(idOf(f.transfers[0]))), true);
    else if (size(f) === 1 && f.transactionRequests.length) go(to('/payments/' + part(idOf(f.transactionRequests[0]))), true);
    else if (size(f) === 1 && f.instances.length) go(to('/instances/' + f.instances[0].processInstanceKey), true);
    else if (size(f) === 1 && f.inbound.length) go(to('/inbox/' + part(f.inbound[0].key)), true);
  });
</script>

<h1 tabindex="-1">{t('search.results', { text: text.length > 60 ? text.slice(0, 60) + '…' : text })}</h1>
<Answer of={found}>
  {#snippet children(f)}
    <div class="stack">
      {#if !size(f)}<section class="card"><Empty title={t('search.none')}>{t('search.none.more')}</Empty></section>{/if}
      {#if cut(f)}<p class="soft">{t('search.cut', { n: most })}</p>{/if}
      {#if f.others}
        <section class="card"><ul>
          {#each f.others as hit (hit.kind + hit.id)}<li>{t(hit.kind === 'keys' ? 'apiKeys' : hit.kind)}<a class="mono wrap" href={to(`/${hit.kind}/${part(hit.id)}`)}>{hit.id}</a></li>{/each}
        </ul></section>
      {/if}
      {#if f.transfers.length}<section class="card"><header><h2>{t('payments')}</h2></header><TransferRows transfers={f.transfers} label={t('payments')} /></section>{/if}
      {#if f.transactionRequests.length}<section class="card"><header><h2>{t('requests')}</h2></header><TransferRows transfers={f.transactionRequests} label={t('requests')} /></section>{/if}
      {#if f.rejections}<Rejections rejections={f.rejections} />{/if}
      {#if f.inbound.length}<section class="card"><header><h2>{t('inbox')}</h2></header><ul>{#each f.inbound as m (m.processInstanceKey)}<li><Badge kind="inbox" value={m.outcome} /><a href={to('/inbox/' + part(m.key))}>{m.name}</a><span class="soft">{m.source}</span></li>{/each}</ul></section>{/if}
      {#if f.incidents.length}<section class="card"><header><h2>{t('incidents')}</h2></header><ul>{#each f.incidents as i (i.incidentKey)}<li><a href={to('/instances/' + i.processInstanceKey)}>{words(i.elementId)}</a><span class="soft wrap"><Said text={i.errorMessage} /></span></li>{/each}</ul></section>{/if}
      {#if f.instances.length}<section class="card"><header><h2>{t('search.instances')}</h2></header><ul>{#each f.instances as i (i.processInstanceKey)}<li><Badge kind="instance" value={i.hasIncident ? 'INCIDENT' : i.state} /><a href={to('/instances/' + i.processInstanceKey)}>{words(i.processDefinitionId)}</a><span class="mono soft">{i.processInstanceKey}</span></li>{/each}</ul></section>{/if}
    </div>
  {/snippet}
</Answer>

<style>
  h1 { overflow-wrap: anywhere; }
  li { display: flex; flex-wrap: wrap; gap: .25rem .9rem; padding: .5rem 1rem; }
  li + li { border-top: 1px solid var(--line); }
</style>
