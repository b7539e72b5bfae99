// The layout of a model without diagram coordinates, by bpmn-auto-layout. That is loaded when such a model is first shown.
const bpmn = 'http://www.omg.org/spec/BPMN/20100524/MODEL';
const di = 'http://www.omg.org/spec/BPMN/20100524/DI';

/** Returns a file with a diagram of one of its processes, or undefined if that process has coordinates of its own. */
export async function layOut(xml: string, processId: string): Promise<string | undefined> {
  const model = new DOMParser().parseFromString(xml, 'application/xml');
  const processes = [...model.getElementsByTagNameNS(bpmn, 'process')];
  const process = processes.find(p => p.id === processId);
  if (!process) return undefined;
  const elements = [...process.getElementsByTagNameNS(bpmn, '*')];
  const byId = new Map(elements.filter(e => e.id).map(e => [e.id, e]));
  const referenced = (from: Element, attribute: string) => byId.get(from.getAttribute(attribute)?.split(':').pop() ?? '');
  if ([...model.getElementsByTagNameNS(di, 'BPMNShape')].some(shape => referenced(shape, 'bpmnElement'))) return undefined;

  // The library draws only the first process.
  processes[0]?.before(process);
  // It follows the lists of incoming and outgoing flows, which the engine does not require.
  for (const e of elements) if (e.localName === 'incoming' || e.localName === 'outgoing') e.remove();
  for (const flow of elements.filter(e => e.localName === 'sequenceFlow')) {
    for (const [list, end] of [['outgoing', 'sourceRef'], ['incoming', 'targetRef']] as const) {
      referenced(flow, end)?.appendChild(model.createElementNS(bpmn, list)).append(flow.id);
    }
  }
  // It collapses a sub-process unless an earlier diagram has that expanded. It would route flows through an expanded one, but an event
  // sub-process stands apart.
  const plane = model.documentElement.appendChild(model.createElementNS(di, 'BPMNDiagram')).appendChild(model.createElementNS(di, 'BPMNPlane'));
  for (const scope of elements.filter(e => e.getAttribute('triggeredByEvent') === 'true')) {
    const shape = plane.appendChild(model.createElementNS(di, 'BPMNShape'));
    shape.id = scope.id + '_expanded';
    shape.setAttribute('bpmnElement', scope.id);
    shape.setAttribute('isExpanded', 'true');
  }
  const { layoutProcess } = await import('bpmn-auto-layout');
  return layoutProcess(new XMLSerializer().serializeToString(model));
}
