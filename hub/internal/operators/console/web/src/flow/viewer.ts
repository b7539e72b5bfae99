// The drawing of a model, by bpmn-js. It is most of the console's code, so it is loaded when a diagram is first shown.
import 'diagram-js/assets/diagram-js.css';
import NavigatedViewer from 'bpmn-js/lib/NavigatedViewer';
import type { Line } from './path';
import { type Box, placeSign } from './signs';

export { layOut } from './layout';

/** A small sign at an element. */
export interface Sign { element: string; text: string; title: string; tone: string; side: 'start' | 'end' }

/** What of a model others need. */
export interface Model { names: Map<string, string>; lines: Line[]; /** Where a token can be put. */ places: string[] }

/** Elements that a token can begin at: not those where something has to happen first. */
const place = /^bpmn:(\w*Task|\w*Gateway|EndEvent|IntermediateCatchEvent|IntermediateThrowEvent|CallActivity|\w*SubProcess)$/;

interface Shape extends Box {
  id: string;
  type: string;
  parent?: Shape;
  children?: Shape[];
  label?: Box;
  waypoints?: unknown[];
  businessObject: { id: string; $type: string; name?: string; triggeredByEvent?: boolean; sourceRef?: { id: string; $type: string }; targetRef?: { id: string; $type: string } };
}
interface Canvas {
  zoom(to?: number | 'fit-viewport', center?: unknown): number;
  viewbox(box?: { x: number; y: number; width: number; height: number }): { outer: { width: number; height: number }; inner: Box } & Box;
  findRoot(shape: Shape): Shape;
  getRootElement(): Shape;
  getGraphics(shape: Shape): SVGElement;
  addMarker(id: string, marker: string): void;
  removeMarker(id: string, marker: string): void;
  resized(): void;
}

/** The colours of the drawing follow the page's. */
const colours = { defaultFillColor: 'var(--card)', defaultStrokeColor: 'var(--edge)', defaultLabelColor: 'var(--text)' };

/** A diagram is shown whole down to this zoom, at which labels are 9 px high. A larger one begins at its start, at full size. */
const readable = 0.75;
const margin = 40;

export class Drawing {
  #viewer: InstanceType<typeof NavigatedViewer>;
  #marks: [string, string][] = [];

  constructor(container: HTMLElement) {
    this.#viewer = new NavigatedViewer({ container, bpmnRenderer: colours, textRenderer: { defaultStyle: { fontFamily: 'system-ui, sans-serif', fontSize: 12 } }, zoomScroll: { enabled: false } });
  }

  get #canvas() { return this.#viewer.get<Canvas>('canvas'); }
  get #registry() { return this.#viewer.get<{ get(id: string): Shape | undefined; getAll(): Shape[] }>('elementRegistry'); }

  /** Draws a model and says what is in it. */
  async show(xml: string): Promise<Model> {
    await this.#viewer.importXML(xml);
    this.#marks = [];
    const model: Model = { names: new Map(), lines: [], places: [] };
    const behind = new Set<string>(); // events that an event-based gateway waits for
    for (const shape of this.#registry.getAll()) {
      const { id, $type, name, sourceRef, targetRef, triggeredByEvent } = shape.businessObject;
      if (shape.type === 'label') this.#raise(shape);
      if (shape.id !== id) continue; // a label, or the plane of a collapsed sub-process
      if (name) model.names.set(id, name);
      if (place.test($type) && !triggeredByEvent) model.places.push(id);
      if (sourceRef?.$type === 'bpmn:EventBasedGateway' && targetRef) behind.add(targetRef.id);
      if ($type === 'bpmn:SequenceFlow' && sourceRef && targetRef) {
        // A gateway may have completed without taking this flow.
        const joins = /Parallel|Inclusive/.test(targetRef.$type) && !/Exclusive|Inclusive/.test(sourceRef.$type);
        model.lines.push({ id, from: sourceRef.id, to: targetRef.id, joins });
      }
    }
    model.places = model.places.filter(id => !behind.has(id));
    const fitting = this.#fitting();
    this.#view(fitting >= readable ? fitting : 1, this.#registry.getAll().find(s => s.type === 'bpmn:StartEvent'));
    return model;
  }

  /** Draws a shape last, so that no sequence flow strikes through it. */
  #raise(shape: Shape) {
    const group = this.#canvas.getGraphics(shape).parentElement;
    group?.parentElement?.append(group);
  }

  /** The zoom at which the whole diagram is visible, at most 1. */
  #fitting(): number {
    this.#canvas.resized();
    const { inner, outer } = this.#canvas.viewbox();
    return Math.min(1, outer.width / (inner.width + 2 * margin), outer.height / (inner.height + 2 * margin));
  }

  /** Centres a shape as far as the diagram's edges allow. Along an axis on which the diagram fits, it centres the diagram. */
  #view(scale: number, shape?: Box) {
    this.#canvas.resized();
    const { inner, outer } = this.#canvas.viewbox();
    if (!outer.width || !outer.height || !inner.width) return;
    const focus = shape ?? inner, width = outer.width / scale, height = outer.height / scale;
    const start = (from: number, length: number, centre: number, visible: number) => visible >= length + 2 * margin
      ? from + (length - visible) / 2
      : Math.max(from - margin, Math.min(centre - visible / 2, from + length + margin - visible));
    this.#canvas.viewbox({ x: start(inner.x, inner.width, focus.x + focus.width / 2, width), y: start(inner.y, inner.height, focus.y + focus.height / 2, height), width, height });
  }

  fit() { this.#view(this.#fitting()); }

  zoom(by: number) { this.#canvas.zoom(Math.min(3, Math.max(0.15, this.#canvas.zoom() * by))); }

  /** Replaces the CSS classes that mark elements and sequence flows. */
  mark(marks: [string, string][]) {
    for (const [id, mark] of this.#marks) if (this.#registry.get(id)) this.#canvas.removeMarker(id, mark);
    this.#marks = marks.filter(([id]) => this.#registry.get(id));
    for (const [id, mark] of this.#marks) this.#canvas.addMarker(id, mark);
  }

  /** Replaces the signs. They are placed beside their elements, clear of other elements and labels. */
  sign(signs: Sign[]) {
    const overlays = this.#viewer.get<{ remove(filter: { type: string }): void; add(id: string, type: string, overlay: object): string }>('overlays');
    overlays.remove({ type: 'sign' });
    const solid = this.#registry.getAll().filter(s => s.parent && !s.waypoints && !s.children?.length && s.type !== 'bpmn:Lane' && s.type !== 'bpmn:Group');
    const obstacles = Map.groupBy(solid, s => this.#canvas.findRoot(s)) as Map<Shape, Box[]>;
    for (const s of signs) {
      const shape = this.#registry.get(s.element);
      if (!shape?.parent || shape.waypoints) continue;
      const around = obstacles.get(this.#canvas.findRoot(shape)) ?? [];
      const box = placeSign(shape, s.text, s.side, around);
      around.push(box);
      const html = document.createElement('span');
      html.className = `sign ${s.tone}`;
      html.style.width = `${box.width}px`;
      html.textContent = s.text;
      html.title = s.title;
      overlays.add(s.element, 'sign', { html, position: { left: box.x - shape.x, top: box.y - shape.y } });
    }
  }

  /** Calls f with the id of an element that somebody clicks. */
  picked(f: (id: string) => void) {
    this.#viewer.on('element.click', (e: { element: Shape }) => f(e.element.id));
  }

  /** Pans to an element that is not in view, or to the collapsed sub-process that contains it. */
  reveal(id: string) {
    let shape = this.#registry.get(id);
    while (shape && this.#canvas.findRoot(shape) !== this.#canvas.getRootElement()) {
      const around = this.#registry.get(this.#canvas.findRoot(shape).businessObject.id);
      shape = around?.parent && around;
    }
    if (!shape?.parent || shape.waypoints) return;
    // Pan no further than needed, so that the steps before the element stay in view.
    const { x, y, width, height } = this.#canvas.viewbox();
    const start = (from: number, visible: number, at: number, size: number) => (at >= from && at + size + margin <= from + visible
      ? from
      : Math.min(Math.max(from, at + size + 1.5 * margin - visible), at - 1.5 * margin));
    const label = shape.label ?? shape;
    const left = Math.min(shape.x, label.x), right = Math.max(shape.x + shape.width, label.x + label.width);
    this.#canvas.viewbox({ x: start(x, width, left, right - left), y: start(y, height, shape.y, shape.height), width, height });
  }

  end() { this.#viewer.destroy(); }
}
