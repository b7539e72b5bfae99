<script lang="ts">
  import * as decisions from '../api/decisions';
  import History from '../decision/History.svelte';
  import Logic from '../decision/Logic.svelte';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Time from '../parts/Time.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  let { id }: { id: string } = $props();
  const decision = load(s => decisions.decision(id, s));
  const name = $derived(decision.data?.decisionDefinitionId);
  const versions = load(async s => (name ? (await decisions.decisions({ decisionDefinitionId: name }, s)).items : []));
  const chosen = $derived(route.query.get('evaluation'));
  const evaluation = load(async s => (chosen ? decisions.evaluation(chosen, s) : undefined));
  const e = $derived(evaluation.problem ? undefined : evaluation.data);
</script>

<Answer of={decision}>
  {#snippet children(d)}
    <div class="stack">
      <header class="head">
        <div>
          <p class="small"><a href={to('/decisions')}>{t('decisions')}</a></p>
          <h1 tabindex="-1">{d.name || d.decisionDefinitionId}</h1>
          <p class="row soft"><span class="mono">{d.decisionDefinitionId}</span>
            {#each versions.data ?? [] as v (v.decisionDefinitionKey)}<a href={to('/decisions/' + v.decisionDefinitionKey)} aria-current={v.decisionDefinitionKey === id ? 'page' : undefined}>{t('process.version')} {v.version}</a>{/each}</p>
        </div>
        <a class="button" href={decisions.modelAddress(id)} download="{d.decisionDefinitionId}.dmn">{t('decision.download')}</a>
      </header>
      {#if evaluation.problem}<Trouble problem={evaluation.problem} again={evaluation.again} />{/if}
      {#if e}
        <section class="card" aria-label={t('evaluation')}>
          <header><h2>{t('evaluation')}</h2><Badge kind="evaluation" value={e.state} /><span class="soft small"><Time at={e.evaluationDate} absolute /></span></header>
          <dl class="facts">
            {#if e.evaluatedInputs.length}<dt>{t('evaluation.inputs')}</dt><dd>{#each e.evaluatedInputs as input, i (i)}<p class="wrap">{input.inputName || input.inputId} = <code>{input.inputValue}</code></p>{/each}</dd>{/if}
            {#if e.decisionDefinitionType === 'DECISION_TABLE'}
              <dt>{t('evaluation.rules')}</dt>
              <dd>{#each e.matchedRules as rule (rule.ruleIndex)}<p class="wrap"><strong>{t('evaluation.rule', { n: rule.ruleIndex })}</strong>{#each rule.evaluatedOutputs as out, i (i)}{i ? ', ' : ': '}{out.outputName || out.outputId} = <code>{out.outputValue}</code>{/each}</p>{:else}{t('evaluation.rules.none')}{/each}</dd>
            {/if}
            {#if e.evaluationFailure}<dt>{t('incident.error')}</dt><dd class="bad wrap">{e.evaluationFailure}</dd>{:else}<dt>{t('evaluation.result')}</dt><dd><code class="wrap">{e.result}</code></dd>{/if}
            {#if e.processInstanceKey !== '-1'}<dt>{t('instance')}</dt><dd><a class="mono" href={to('/instances/' + e.processInstanceKey)}>{e.processInstanceKey}</a></dd>{/if}
          </dl>
        </section>
      {/if}
      <section class="card"><header><h2>{t('decision.logic')}</h2></header><Logic decision={d} matched={e?.matchedRules.map(r => r.ruleIndex) ?? []} /></section>
      <History filter={{ decisionDefinitionKey: id }} />
    </div>
  {/snippet}
</Answer>

<style>
  .head { display: flex; justify-content: space-between; align-items: end; gap: 1rem; flex-wrap: wrap; }
  .head .row { margin-top: .3rem; gap: 1rem; }
  .row a[aria-current] { color: var(--text); font-weight: 600; }
  dl { padding: .9rem 1rem; }
</style>
