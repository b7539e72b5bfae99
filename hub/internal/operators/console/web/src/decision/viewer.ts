// dmn-js, in a chunk of its own: it is loaded when a decision is first shown.
import 'dmn-js/dist/assets/dmn-js-shared.css';
import 'dmn-js/dist/assets/dmn-js-decision-table.css';
import 'dmn-js/dist/assets/dmn-js-literal-expression.css';
import Viewer from 'dmn-js/lib/Viewer';

/** dmn-js reads only DMN 1.3. Decision tables and literal expressions have the same form in 1.2 to 1.5. */
const asDmn13 = (xml: string) => xml.replace(/https?:\/\/www\.omg\.org\/spec\/DMN\/\d{8}\/(MODEL|DMNDI)\/?/g, 'https://www.omg.org/spec/DMN/20191111/$1/');

/** Shows a decision of a DMN resource. It returns undefined if dmn-js has no view for the decision's logic. */
export async function show(container: HTMLElement, xml: string, id: string): Promise<{ destroy(): void } | undefined> {
  const viewer = new Viewer({ container });
  await viewer.importXML(asDmn13(xml), { open: false });
  const view = viewer.getViews().find(v => v.element.id === id);
  if (!view) {
    viewer.destroy();
    return undefined;
  }
  await viewer.open(view);
  return viewer;
}
