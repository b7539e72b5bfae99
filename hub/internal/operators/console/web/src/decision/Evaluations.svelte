<script lang="ts">
  import type { Evaluation } from '../api/decisions';
  import Badge from '../parts/Badge.svelte';
  import Time from '../parts/Time.svelte';
  import { rows } from '../rows';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  let { evaluations }: { evaluations: Evaluation[] } = $props();
</script>

<table class="folds" {@attach rows} aria-label={t('evaluations')}>
  <thead><tr><th>{t('payment.state')}</th><th>{t('decision')}</th><th>{t('evaluation.result')}</th><th class="end">{t('action.at')}</th></tr></thead>
  <tbody>{#each evaluations as e (e.decisionEvaluationInstanceKey)}
    <tr class="leads">
      <td><Badge kind="evaluation" value={e.state} /></td>
      <td><a data-lead href={to('/decisions/' + e.decisionDefinitionKey, { evaluation: e.decisionEvaluationInstanceKey })} onclick={() => scrollTo(0, 0)}>{e.decisionDefinitionName || e.decisionDefinitionId}</a></td>
      <td class="wide mono wrap">{e.evaluationFailure || e.result}</td>
      <td class="end soft push"><Time at={e.evaluationDate} absolute /></td>
    </tr>
  {/each}</tbody>
</table>
