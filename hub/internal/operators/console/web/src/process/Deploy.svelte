<script lang="ts">
  // A button and dialog that deploy files: all of them, or none.
  import { may } from '../api/access.svelte';
  import { post } from '../api/call';
  import { type Problem, problemOf } from '../api/problem';
  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  interface Deployed {
    processDefinition?: { processDefinitionId: string; processDefinitionVersion: number; processDefinitionKey: string };
    decisionDefinition?: { decisionDefinitionId: string; version: number; decisionDefinitionKey: string };
    form?: { formId: string; version: number };
  }

  let { done }: { done: () => void } = $props();
  let open = $state(false);
  let busy = $state(false);
  let problem = $state.raw<Problem>();
  let deployed = $state.raw<Deployed[]>();
  let warnings = $state.raw<string[]>([]);

  // The files are deployed by now, so a check that fails is only a further warning.
  async function lint(chosen: File[]): Promise<string[]> {
    try {
      const files = await Promise.all(chosen.map(async f => ({ name: f.name, text: await f.text() })));
      return (await post<{ warnings: string[] }>('/api/v1/lint', { files })).warnings;
    } catch {
      return [t('deploy.unchecked')];
    }
  }
  async function submit(e: SubmitEvent & { currentTarget: HTMLFormElement }) {
    e.preventDefault();
    busy = true;
    problem = undefined;
    try {
      const form = new FormData(e.currentTarget);
      const { deployments } = await post<{ deployments: Deployed[] }>('/v2/deployments', form);
      warnings = await lint(form.getAll('resources') as File[]);
      deployed = deployments;
    } catch (thrown) {
      problem = problemOf(thrown);
    }
    busy = false;
  }
  function close() {
    if (deployed) done();
    open = false;
    deployed = problem = undefined;
  }
</script>

{#if may('POST /v2/deployments')}<button type="button" onclick={() => { open = true; }}>{t('deploy')}</button>{/if}
{#if open}
  <Dialog title={t('deploy.title')} {close}>
    {#if deployed}
      <div class="stack" role="status">
        <p>{t('deploy.done')}</p>
        <ul class="wrap">{#each deployed as { processDefinition: p, decisionDefinition: d, form: f }, i (i)}
          {#if p}<li><a href={to('/processes/' + p.processDefinitionKey)}>{t('instance.process', { name: p.processDefinitionId, version: p.processDefinitionVersion })}</a></li>{/if}
          {#if d}<li><a href={to('/decisions/' + d.decisionDefinitionKey)}>{t('instance.process', { name: d.decisionDefinitionId, version: d.version })}</a></li>{/if}
          {#if f}<li>{t('instance.process', { name: f.formId, version: f.version })}</li>{/if}
        {/each}</ul>
        {#if warnings.length}
          <p>{t('deploy.warnings')}</p>
          <ul class="wrap">{#each warnings as warning, i (i)}<li>{warning}</li>{/each}</ul>
        {/if}
        <div class="row"><button type="button" class="main" onclick={close}>{t('close')}</button></div>
      </div>
    {:else}
      <form class="stack" onsubmit={submit}>
        <label><span>{t('deploy.files')}</span><input type="file" name="resources" accept=".bpmn,.dmn,.form,.yaml,.yml,.xml" multiple required /></label>
        <p class="effect">{t('deploy.effect')}</p>
        {#if problem}<Trouble {problem} />{/if}
        {#if problem?.status === 409}<p class="wait">{t('deploy.approval')}</p>{/if}
        <div class="row"><button type="button" onclick={close}>{t('cancel')}</button><button class="main" disabled={busy}>{t(busy ? 'act.busy' : 'deploy')}</button></div>
      </form>
    {/if}
  </Dialog>
{/if}

<style>
  .row { justify-content: flex-end; }
</style>
