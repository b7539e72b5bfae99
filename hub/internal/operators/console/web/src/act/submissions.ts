// What an operator can do to a submission.
import { pathOf, type Submission } from '../api/submissions';
import { t } from '../texts/index.svelte';
import type { Act } from './acts';

const onRail = (s: Submission) => ['--tenant', s.tenantId, '--rail', s.rail];

export const seal = (s: Submission): Act => ({
  title: 'submission.seal', subject: s.id, button: 'submission.seal', path: `/api/v1${pathOf(s)}/seal`, fields: [], effect: 'submission.seal.effect',
  body: () => ({}), command: () => ['submission', 'seal', s.id, ...onRail(s)],
});

export const decide = (s: Submission): Act => ({
  title: 'submission.decide', subject: s.id, button: 'act.decide', path: `/api/v1${pathOf(s)}/decide`,
  fields: [{
    name: 'decision', label: 'act.decide.what', kind: 'choice', initial: s.decisions[0],
    options: s.decisions.map(value => ({ value, label: t(`submission.decision.${value}`) })),
  }],
  body: v => ({ decision: v.decision }), command: v => ['submission', 'decide', s.id, v.decision, ...onRail(s)],
});

/** content is in base64. */
export const upload = (s: Submission, name: string, content: string): Act => ({
  title: 'submission.upload', subject: name, button: 'submission.upload', fields: [],
  path: `/api/v1/rails/${encodeURIComponent(s.tenantId)}/${encodeURIComponent(s.rail)}/responses`,
  body: () => ({ name, content }), command: () => ['submission', 'upload', name, ...onRail(s)],
});
