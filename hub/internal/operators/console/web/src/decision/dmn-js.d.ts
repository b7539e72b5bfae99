// dmn-js has no type declarations. This is the part that the console uses.
declare module 'dmn-js/lib/Viewer' {
  interface View { element: { id: string } }
  export default class Viewer {
    constructor(options: { container: HTMLElement });
    importXML(xml: string, options: { open: boolean }): Promise<unknown>;
    getViews(): View[];
    open(view: View): Promise<unknown>;
    destroy(): void;
  }
}
