// A clerk's pages have a clerk's words.

/** The engineer's words on a page, with everything unfolded but its technical details. A dialog's equivalent command does not count. */
export const jargon = page => page.evaluate(() => {
  const main = document.querySelector('main');
  for (const details of main.querySelectorAll('details:not(.technical)')) details.open = true;
  const labels = [...main.querySelectorAll('[aria-label], [title]')].filter(e => !e.closest('.technical')).map(e => `${e.ariaLabel} ${e.title}`);
  const dialog = [...document.querySelectorAll('dialog[open] :is(h2, p, li, label, button)')].map(e => e.innerText);
  return [main.innerText, ...labels, ...dialog].join('\n').match(/.{0,40}\b(legs?|workers?|instances?)\b.{0,40}/gi) ?? [];
});
