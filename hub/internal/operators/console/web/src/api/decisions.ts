// Decisions and their evaluations, from the engine's REST API. Values are JSON texts.
import { engine, text } from './call';

export interface Decision { decisionDefinitionKey: string; decisionDefinitionId: string; name: string; version: number }

export interface Evaluation {
  decisionEvaluationInstanceKey: string;
  decisionDefinitionKey: string;
  decisionDefinitionId: string;
  decisionDefinitionName: string;
  decisionDefinitionType: string;
  state: 'EVALUATED' | 'FAILED';
  evaluationDate: string;
  evaluationFailure?: string;
  result: string;
  /** -1 if a client evaluated the decision directly. */
  processInstanceKey: string;
}

export interface EvaluationDetail extends Evaluation {
  evaluatedInputs: { inputId: string; inputName: string; inputValue: string }[];
  matchedRules: { ruleId: string; ruleIndex: number; evaluatedOutputs: { outputId: string; outputName: string; outputValue: string }[] }[];
}

interface Page<T> { items: T[]; page: { endCursor?: string } }

export const pageSize = 20;
const at = (key: string) => '/decision-definitions/' + encodeURIComponent(key);

export const decisions = (filter: object, s: AbortSignal) => engine<Page<Decision>>('POST', '/decision-definitions/search', { filter, page: { limit: 1000 } }, s);
export const decision = (key: string, s: AbortSignal) => engine<Decision>('GET', at(key), undefined, s);
export const modelAddress = (key: string) => `/v2${at(key)}/xml`;
export const model = (key: string) => text(modelAddress(key));

export const evaluations = (filter: object, after: string, s: AbortSignal) =>
  engine<Page<Evaluation>>('POST', '/decision-instances/search', { filter, sort: [{ field: 'evaluationDate', order: 'DESC' }], page: { limit: pageSize, after } }, s);
export const evaluation = (id: string, s: AbortSignal) => engine<EvaluationDetail>('GET', '/decision-instances/' + encodeURIComponent(id), undefined, s);
