// The elements of a process that a migration can map.
export interface Element { id: string; name: string; type: string }

const bpmn = 'http://www.omg.org/spec/BPMN/20100524/MODEL';
const mappable = /^(task|\w+Task|\w+Gateway|(start|intermediateCatch|boundary)Event|callActivity|subProcess|sequenceFlow)$/;

/** Lists the mappable elements of one process in a BPMN resource. An event's type includes its trigger. */
export function elementsOf(xml: string, processId: string): Element[] {
  const model = new DOMParser().parseFromString(xml, 'application/xml');
  const process = [...model.getElementsByTagNameNS(bpmn, 'process')].find(p => p.id === processId);
  return [...(process?.getElementsByTagNameNS(bpmn, '*') ?? [])].filter(e => mappable.test(e.localName)).map(e => ({
    id: e.id,
    name: e.getAttribute('name') || e.id,
    type: [e, ...[...e.children].filter(c => c.localName.endsWith('EventDefinition'))].map(x => x.localName).join(' '),
  }));
}
