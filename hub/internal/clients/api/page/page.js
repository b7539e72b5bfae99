const files = { v1: '/v1/openapi.json', operations: '/api/v1/openapi.json', channel: '/openapi.json' };
const shown = Object.keys(files).find(name => new URLSearchParams(location.search).has(name)) ?? 'v1';
document.getElementById(shown).setAttribute('aria-current', 'page');

SwaggerUIBundle({
  dom_id: '#reference',
  url: files[shown],
  deepLinking: true,
  defaultModelsExpandDepth: 0,
  validatorUrl: null, // the default is an online service
});

// Swagger UI gives its lists and some buttons no names, puts links into its buttons, and a keyboard cannot scroll its tables and examples.
new MutationObserver(() => {
  for (const list of document.querySelectorAll('#reference select:not([aria-label])')) list.ariaLabel = list.closest('.servers') ? 'Server' : 'Value';
  for (const link of document.querySelectorAll('#reference .opblock-summary-control a[href]')) link.removeAttribute('href');
  for (const button of document.querySelectorAll('#reference .copy-to-clipboard button:not([aria-label])')) button.ariaLabel = 'Copy';
  for (const area of document.querySelectorAll('#reference :is(.info table, pre.microlight):not([tabindex])')) area.tabIndex = 0;
}).observe(document.getElementById('reference'), { childList: true, subtree: true });
