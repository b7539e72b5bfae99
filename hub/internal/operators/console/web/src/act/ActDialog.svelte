<script lang="ts">
  // Asks what is needed, says what would happen, shows the command that does the same, and then does it.
  import { untrack } from 'svelte';
  import { readAmount } from '../amounts';
  import { post } from '../api/call';
  import { operator } from '../api/operator.svelte';
  import { type Problem, problemOf } from '../api/problem';
  import { base64 } from '../api/reconciliations';
  import { session } from '../api/session.svelte';
  import type { Action, Preview } from '../api/types';
  import { copy } from '../copy';
  import { amount, quoted } from '../format';
  import Badge from '../parts/Badge.svelte';
  import Dialog from '../parts/Dialog.svelte';
  import Explanation from '../parts/Explanation.svelte';
  import Outcome from '../parts/Outcome.svelte';
  import Secret from '../parts/Secret.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { to } from '../route.svelte';
  import { t, worded } from '../texts/index.svelte';
  import ItemText from '../work/ItemText.svelte';
  import type { Act, Field } from './acts';
  import { explain } from './explain';
  import { once } from './once';

  let { act, done, close }: { act: Act; done: () => void; close: () => void } = $props();

  const id = once(); // sending it again acts once
  const initialOf = (f: Field) => (f.kind === 'amount' && f.initial ? amount(f.initial, f.currency) : f.initial ?? '');
  let values = $state(untrack(() => Object.fromEntries(act.fields.map(f => [f.name, initialOf(f)]))));
  let reason = $state('');
  /** The response of the last dry run, with the body that it is for. */
  let checked = $state.raw<{ body: object; preview?: Preview; problem?: Problem }>();
  let problem = $state.raw<Problem>(); // of the request itself, or of a file
  let result = $state.raw<Action>();
  let busy = $state(false);
  let copied = $state(false);
  let round = $state(0);

  const fields = $derived(act.fields.filter(f => f.when?.(values) ?? true));
  const amounts = $derived(Object.fromEntries(fields.filter(f => f.kind === 'amount').map(f => [f.name, readAmount(values[f.name], f.currency)])));
  /** The values as the API takes them. */
  const read = $derived({ ...values, ...Object.fromEntries(Object.entries(amounts).map(([name, a]) => [name, a.value ?? ''])) });
  /** The body, or nothing while a text is not what it has to be. */
  const body = $derived.by(() => {
    try { return act.body(read); } catch { return undefined; }
  });
  const complete = $derived(body !== undefined && fields.every(f => !amounts[f.name]?.problem && (!f.needed || values[f.name].trim())));
  const hasPreview = $derived(!act.effect && !act.send);
  // A preview of other values is never shown, and so never confirmed.
  const current = $derived(complete && checked?.body === body ? checked : undefined);
  const preview = $derived(current?.preview);
  const explanation = $derived(act.explanation ?? (preview && explain(preview)));
  const ready = $derived(complete && (!hasPreview || explanation?.blocks === false));
  const why = $derived(act.send ? [] : ['--reason', reason || '…', ...(operator.name && !session.user ? ['--by', operator.name] : [])]);
  const command = $derived(['payhub', ...act.command(read), ...why]
    .map((w, i) => (i === 0 ? w : quoted(w))).join(' '));

  $effect(() => { if (body) problem = undefined; }); // it was about the earlier values

  $effect(() => {
    void round;
    if (!hasPreview || !complete) return;
    const asked = body!;
    let isWanted = true;
    const soon = setTimeout(async () => {
      const found = await post<Preview>(act.path, { ...asked, reason: 'preview' }, { dryRun: true })
        .then(got => ({ preview: got }), thrown => ({ problem: problemOf(thrown) }));
      if (isWanted) checked = { body: asked, ...found };
    }, untrack(() => checked) ? 350 : 0);
    return () => { isWanted = false; clearTimeout(soon); };
  });

  function previewAgain() {
    checked = undefined;
    round++;
  }

  async function submit(e: SubmitEvent) {
    e.preventDefault();
    if (busy || !ready || !(act.send || reason.trim())) return;
    busy = true;
    problem = undefined;
    try {
      if (act.send) await act.send(body!);
      else result = await post<Action>(act.path, { ...body, reason }, { preview: preview?.previewId }, { 'X-CorrelationID': id });
      done();
      if (act.send) close();
    } catch (thrown) {
      problem = problemOf(thrown);
      if (problem.fact?.code === 'preview-changed') previewAgain();
    }
    busy = false;
  }

  async function choose(field: string, file?: File) {
    values[field] = '';
    try {
      if (file) Object.assign(values, { [field]: await base64(file), name: file.name });
    } catch (thrown) {
      problem = problemOf(thrown);
    }
  }
  const items = $derived(result?.actionResult?.items ?? []);
</script>

<Dialog title={worded(act.title)} {close}>
  <div class="subject">
    {#if act.subject}<p class="soft wrap">{act.subject}</p>{/if}
    {#if act.evidence && !result}<ItemText item={act.evidence} />{/if}
  </div>
  {#if result}
    <div class="stack" role="status">
      <p><Badge kind="action" value={result.state} /></p>
      {#if result.state === 'WAITING'}<p>{t('act.waits')}</p>{:else if result.state === 'RUNNING'}<p>{t('act.runs')}</p>{/if}
      {#if act.secret && result.state !== 'FAILED'}<p><strong>{act.secret.advice}</strong></p><Secret value={act.secret.value} />{/if}
      {#if items.length}<ul>{#each items as item, i (i)}<li><Outcome of={item} />{#if item.refundId}{' '}<a href={to('/payments/' + encodeURIComponent(item.refundId))} onclick={close}>{t('act.refund.show')}</a>{/if}</li>{/each}</ul>{/if}
      <div class="row buttons">
        <a class="button" href={to('/actions/' + encodeURIComponent(result.action.id))} onclick={close}>{t('act.record')}</a>
        <!-- svelte-ignore a11y_autofocus -->
        <button type="button" class="main" onclick={close} autofocus>{t('close')}</button>
      </div>
    </div>
  {:else}
    <form onsubmit={submit} class="stack">
      {#each fields as f (f.name)}
        {#if f.kind === 'choice'}
          <fieldset><legend class="label">{worded(f.label)}</legend>{#each f.options ?? [] as o (o.value)}<label class="choice"><input type="radio" name={f.name} value={o.value} bind:group={values[f.name]} /> {o.label}</label>{/each}</fieldset>
        {:else if f.kind === 'file'}
          <label><span>{worded(f.label)}</span><input type="file" onchange={e => choose(f.name, e.currentTarget.files?.[0])} /></label>
        {:else if f.kind === 'check'}
          <label class="choice"><input type="checkbox" bind:checked={() => values[f.name] === 'yes', on => { values[f.name] = on ? 'yes' : ''; }} /> {worded(f.label)}</label>
        {:else}
          <label><span>{worded(f.label)}</span>
            {#if f.kind === 'json'}<textarea class="mono" rows="3" spellcheck="false" bind:value={values[f.name]}></textarea>{:else}<input type="text" inputmode={f.kind === 'number' ? 'numeric' : f.kind === 'amount' ? 'decimal' : undefined} aria-invalid={!!amounts[f.name]?.problem} autocomplete="off" spellcheck="false" bind:value={values[f.name]} />{/if}
            {#if f.hint}<span class="soft small">{t(f.hint)}</span>{/if}
          </label>
          {#if amounts[f.name]?.problem}<p class="bad wrap" role="alert">{amounts[f.name].problem}</p>{/if}
        {/if}
      {/each}
      {#if body === undefined}<p class="bad" role="alert">{t('act.json')}</p>{/if}
      <div class="effect" aria-live="polite">
        {#if explanation}<Explanation of={explanation} further={act.risks} />{/if}
        {#if act.effect}<p>{worded(act.effect)}</p>
        {:else if explanation && preview}
          {#if preview.touches > 1}<p>{t('act.touches', { n: preview.touches })}</p>{/if}
          {#if preview.approval && !explanation.blocks}<p class="wait">{t('act.approval')}</p>{/if}
        {:else if !complete}<p class="soft">{t('act.check')}</p>
        {:else if !current}<p class="soft pulse">{t('act.preview')}</p>{/if}
      </div>
      {#if !act.send}
        <!-- svelte-ignore a11y_autofocus -->
        <label><span>{t(act.reason ?? 'act.reason')}</span><input type="text" name="reason" maxlength="512" autocomplete="off" autofocus required bind:value={reason} /></label>
      {/if}
      {#if problem}<Trouble {problem} ifLost={act.send ? 'problem.lost.check' : 'problem.lost.repeat'} />{/if}
      {#if current?.problem}<Trouble problem={current.problem} again={previewAgain} />{/if}
      <div class="row buttons">
        <button type="button" onclick={close}>{t(act.dismiss ?? 'cancel')}</button>
        <button type="submit" class={act.danger ? 'danger' : 'main'} disabled={busy || !ready}>{busy ? t('act.busy') : worded(act.button)}</button>
      </div>
      <div class="command">
        <span class="label">{t('act.command')}</span>
        <div><code class="wrap">{#each command.split(/(?<= )/) as word, i (i)}<span>{word}</span>{/each}</code><button type="button" class="plain small" onclick={async () => { copied = await copy(command); }}>{copied ? t('copied') : t('copy.short')}</button></div>
      </div>
    </form>
  {/if}
</Dialog>

<style>
  .subject { margin-bottom: 1rem; }
  .subject p { white-space: pre-line; }
  .effect { display: grid; gap: .5rem; grid-template-columns: minmax(0, 1fr); align-content: center; }
  fieldset { border: 0; padding: 0; margin: 0; display: grid; gap: .4rem; }
  .choice { display: flex; gap: .5rem; align-items: baseline; }
  .effect p:first-letter { text-transform: uppercase; }
  .buttons { justify-content: flex-end; }
  .command { border-top: 1px solid var(--line); padding-top: .75rem; }
  .command div { display: flex; align-items: start; justify-content: space-between; gap: .75rem; }
  .command code { font-size: var(--s); padding-top: .2rem; }
  .command code span { display: inline-block; white-space: pre-wrap; } /* no line break inside a flag */
  li { padding: .25rem 0; }
</style>
