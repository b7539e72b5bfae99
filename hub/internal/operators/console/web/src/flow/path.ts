// What a history says about a model: where a flow went, where it is, and what its variables were, after any number of events.
import type { Event, OmittedSteps, Variable } from '../api/types';

/** A sequence flow of a model. */
export interface Line { id: string; from: string; to: string; /** Its target is a parallel or inclusive gateway, which consumes several tokens. */ joins?: boolean }

/** How a flow stands after some of its events. */
export interface Standing {
  done: Set<string>;
  /** The number of active instances of each element. A multi-instance body does not count. */
  active: Map<string, number>;
  stuck: Set<string>;
  ended: Set<string>;
  lines: Set<string>;
  /** How often each element was entered. */
  times: Map<string, number>;
  variables: Variable[];
}

export const multiInstance = 'MULTI_INSTANCE_BODY';

/** Replays the first n events. Which sequence flow was taken is not in the history: it is the one from what was left last. */
export function replay(events: Event[], n: number, lines: Line[]): Standing {
  const s: Standing = { done: new Set(), active: new Map(), stuck: new Set(), ended: new Set(), lines: new Set(), times: new Map(), variables: [] };
  const into = Map.groupBy(lines, l => l.to);
  const open = new Map<string, Event>(); // active element instances, by key
  const incidents = new Map<string, string>(); // the elements of open incidents, by key
  const left = new Map<string, number>(); // when an element was left
  const values = new Map<string, Variable>();
  for (const [i, e] of events.slice(0, n).entries()) {
    const element = e.elementId ?? '';
    switch (e.kind) {
      case 'ENTERED': {
        open.set(e.key ?? element, e);
        if (e.type !== multiInstance) s.times.set(element, (s.times.get(element) ?? 0) + 1);
        const came = (into.get(element) ?? []).filter(l => left.has(l.from)).sort((a, b) => left.get(b.from)! - left.get(a.from)!);
        for (const [k, line] of came.entries()) if (k === 0 || line.joins) s.lines.add(line.id);
        break;
      }
      case 'COMPLETED':
      case 'TERMINATED':
        open.delete(e.key ?? element);
        (e.kind === 'COMPLETED' ? s.done : s.ended).add(element);
        if (e.kind === 'COMPLETED') left.set(element, i);
        break;
      case 'SHORTENED':
        for (const o of (e.value ?? []) as OmittedSteps[]) {
          if (o.type !== multiInstance) s.times.set(o.elementId, (s.times.get(o.elementId) ?? 0) + o.completed + o.terminated);
          if (o.completed) s.done.add(o.elementId);
        }
        break;
      case 'INCIDENT': incidents.set(e.key ?? element, element); break;
      case 'INCIDENT_RESOLVED': incidents.delete(e.key ?? element); break;
      case 'VARIABLE':
        values.set(`${e.scopeKey} ${e.name}`, { variableKey: e.key ?? '', scopeKey: e.scopeKey ?? '', elementId: e.elementId, name: e.name ?? '', value: e.value, changedAt: e.at });
    }
  }
  for (const { elementId = '', type } of open.values()) s.active.set(elementId, (s.active.get(elementId) ?? 0) + Number(type !== multiInstance));
  for (const element of incidents.values()) if (s.active.has(element) || !s.times.has(element)) s.stuck.add(element);
  s.variables = [...values.values()].sort((a, b) => Number(!!a.elementId) - Number(!!b.elementId) || (a.elementId ?? '').localeCompare(b.elementId ?? '') || a.name.localeCompare(b.name));
  return s;
}

/** A token: an element instance that is there and has none in it. */
export interface Token { key: string; elementId: string }

/** Where the tokens are after all events. */
export function tokens(events: Event[]): Token[] {
  const there = new Map<string, Event>();
  for (const e of events) {
    if (e.kind === 'ENTERED' && e.key && e.type !== 'PROCESS') there.set(e.key, e);
    else if (e.kind === 'COMPLETED' || e.kind === 'TERMINATED') there.delete(e.key ?? '');
  }
  const around = new Set([...there.values()].map(e => e.scopeKey));
  return [...there.values()].filter(e => !around.has(e.key)).map(e => ({ key: e.key!, elementId: e.elementId ?? '' }));
}

/** The events that a reader follows step by step: all but variables and the process itself. */
export const tells = (e: Event) => e.kind !== 'VARIABLE' && e.type !== 'PROCESS';
