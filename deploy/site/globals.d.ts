// What the other scripts of templates/search.html define for static/search.js.
type Section = { id: string; title: string; heading: string; description: string; text: string; weight: number; optional: boolean };
declare const sections: Section[];
declare const MiniSearch: typeof import('minisearch').default;
declare const stopwords: Set<string>;
declare const Stemmer: new () => { stemWord(word: string): string };
