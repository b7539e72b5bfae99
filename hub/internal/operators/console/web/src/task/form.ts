// form-js, in a chunk of its own: it is loaded when a task has a form.
import { Form } from '@bpmn-io/form-js-viewer';
import '@bpmn-io/form-js-viewer/dist/assets/form-js.css';
import type { TaskVariable } from '../api/tasks';

function parsed(value: string): unknown {
  try { return JSON.parse(value); } catch { return value; } // a masked value
}

export async function render(container: HTMLElement, schema: string, variables: TaskVariable[]) {
  // A debounced field reports its value late, and the form then renders the next field again without what was typed there.
  // The option is missing from the library's types.
  const form = new Form({ container, ...{ debounce: false } });
  // A text component is Markdown with variables filled in. Escaping keeps a variable's HTML from becoming part of the page.
  const markdown = form.get('markdownRenderer') as { render(text: string): string };
  const toHTML = markdown.render.bind(markdown);
  markdown.render = text => toHTML(String(text ?? '').replaceAll('<', '&lt;'));
  const given = Object.fromEntries(variables.map(v => [v.name, parsed(v.value)]));
  await form.importSchema(JSON.parse(schema), given);
  return {
    /**
     * The values that the user entered, or undefined while the form shows errors. Unchanged variables are left out: they may
     * be masked, or numbers that JavaScript has rounded.
     */
    values(): Record<string, unknown> | undefined {
      const { data, errors } = form.submit();
      if (Object.keys(errors).length) return undefined;
      return Object.fromEntries(Object.entries(data).filter(([name, value]) => JSON.stringify(value) !== JSON.stringify(given[name])));
    },
    destroy: () => form.destroy(),
  };
}
