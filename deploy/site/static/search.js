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
 * Splits a text into words, also inside a name such as PaymentsInDoubt.
 * A single letter joins the word after its hyphen, so that mpesa finds M-PESA and email finds e-mail.
 * @type {(text: string) => string[]}
 */
function tokenize(text) {
  const spaced = text.replace(/([a-z])(?=[A-Z][a-z])/g, '$1 ');
  return spaced.replace(/\b([a-z])-/gi, '$1').match(/[\p{L}\p{N}]+/gu) ?? [];
}

/** @type {(query: string, allPages: boolean) => import('minisearch').SearchResult[]} */
function search(query, allPages) {
  const fields = ['title', 'heading', 'description', 'text'];
  const index = new MiniSearch({ fields, storeFields: [...fields, 'weight'], tokenize, processTerm: stem });
  index.addAll(sections.filter((section) => allPages || !section.optional));
  const results = index.search(query, {
    prefix: (term) => term.length > 3,
    fuzzy: (term) => (term.length > 5 ? 1 : false),
    boostDocument: (_id, _term, section) => Number(section?.weight),
  });
  const bestOfPage = new Map();
  for (const result of results) {
    const [page] = result.id.split('#');
    if (!bestOfPage.has(page)) bestOfPage.set(page, result);
  }
  return [...bestOfPage.values()].slice(0, maxResults);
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
