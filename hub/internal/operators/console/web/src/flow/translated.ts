import { stepName } from '../format';
import { language } from '../texts/index.svelte';

/** A BPMN model with the names that it shares with the built-in flows in the user's language. */
export function translated(xml: string): string {
  if (language() === 'en') return xml;
  const model = new DOMParser().parseFromString(xml, 'application/xml');
  for (const element of model.querySelectorAll('[name]')) element.setAttribute('name', stepName(element.getAttribute('name')!));
  return new XMLSerializer().serializeToString(model);
}
