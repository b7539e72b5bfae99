// Ranks the manual's sections for the query in the address, and lists the best section of each page.
/* global document, location, URLSearchParams, MiniSearch, Stemmer, sections, stopwords */

const maxResults = 20;
const excerptWords = 32;
const stemmer = new Stemmer();
/** @type {Map<string, string | null>} */
const stems = new Map([...stopwords].map((word) => [word, null]));

/** @type {(word: string) => string | null | undefined} */
function stem(word) {
  const lower = word.toLowerCase();
  if (!stems.has(lower)) stems.set(lower, stemmer.stemWord(lower));
  return stems.get(lower);
}

/**
 * Splits a text into words. A name such as PaymentsInDoubt or payhub_log_disk_bytes counts both whole and in parts.
 * A single letter joins the word after its hyphen, so that mpesa finds M-PESA and email finds e-mail.
 * @type {(text: string) => string[]}
 */
function tokenize(text) {
  const spaced = text.replace(/([a-z])(?=[A-Z][a-z])/g, '$1 ');
  const words = spaced.replace(/\b([a-z])-/gi, '$1').match(/[\p{L}\p{N}]+/gu) ?? [];
  const names = text.match(/\b\w+(_|[a-z][A-Z][a-z])\w*/g) ?? [];
  // The mark keeps a word of the query from matching the start of a whole name as well as its first part.
  return [...words, ...names.map((name) => `#${name}`)];
}

/** @type {(id: string) => string} */
const pageOf = (id) => id.split('#')[0];

/**
 * Joins the sections of each page into one document.
 * @type {(parts: Section[]) => Section[]}
 */
function wholePages(parts) {
  /** @type {Map<string, Section>} */
  const pages = new Map();
  for (const part of parts) {
    const id = pageOf(part.id);
    const page = pages.get(id) ?? { ...part, id, heading: '', text: '' };
    pages.set(id, { ...page, heading: `${page.heading} ${part.heading}`, text: `${page.text} ${part.text}` });
  }
  return [...pages.values()];
}

/** @type {(documents: Section[], query: string) => import('minisearch').SearchResult[]} */
function rank(documents, query) {
  const index = new MiniSearch({
    fields: ['topic', 'heading', 'text'],
    storeFields: ['title', 'heading', 'text', 'weight'],
    tokenize,
    processTerm: stem,
  });
  index.addAll(documents.map((part) => ({ ...part, topic: `${part.title} ${part.description}` })));
  return index.search(query, {
    boost: { topic: 2, heading: 2 },
    prefix: (term) => term.length > 3,
    fuzzy: (term) => (term.length > 5 ? 1 : false),
    boostDocument: (_id, _term, part) => Number(part?.weight),
  });
}

/**
 * A page's score is that of its best section times that of the whole page.
 * By sections alone, a few lines that mention the query would outrank the guide to it.
 * @type {(query: string, allPages: boolean) => import('minisearch').SearchResult[]}
 */
function search(query, allPages) {
  const searched = sections.filter((section) => allPages || !section.optional);
  const pageScores = new Map(rank(wholePages(searched), query).map(({ id, score }) => [id, score]));
  const bestOfPage = new Map();
  for (const result of rank(searched, query)) {
    const page = pageOf(result.id);
    if (!bestOfPage.has(page)) bestOfPage.set(page, { ...result, score: result.score * (pageScores.get(page) ?? 0) });
  }
  return [...bestOfPage.values()].sort((a, b) => b.score - a.score).slice(0, maxResults);
}

/** @type {(text: string, terms: string[]) => string} */
function excerpt(text, terms) {
  const words = text.split(' ');
  const match = words.findIndex((word) => tokenize(word).some((token) => terms.includes(stem(token) ?? '')));
  const start = Math.max(0, match - excerptWords / 2);
  const end = start + excerptWords;
  return (start > 0 ? '… ' : '') + words.slice(start, end).join(' ') + (end < words.length ? ' …' : '');
}

/** @type {(result: import('minisearch').SearchResult) => HTMLElement} */
function listItem({ id, title, heading, text, terms }) {
  const item = document.createElement('li');
  const link = item.appendChild(document.createElement('a'));
  link.href = id;
  link.textContent = heading === title ? title : `${title} › ${heading}`;
  item.appendChild(document.createElement('p')).textContent = excerpt(text, terms);
  return item;
}

const parameters = new URLSearchParams(location.search);
const query = parameters.get('q') ?? '';
const allPages = parameters.has('all');
const items = search(query, allPages).map(listItem);
document.querySelector('#all-pages')?.toggleAttribute('hidden', allPages);
document.querySelector('#all-pages a')?.setAttribute('href', `?${new URLSearchParams({ q: query, all: '1' })}`);
document.querySelector('input[name=q]')?.setAttribute('value', query);
document.querySelector('#results')?.append(...items);
document.querySelector('#summary')?.append(items.length > 0 ? `The best matches for “${query}”:` : `No page matches “${query}”.`);
