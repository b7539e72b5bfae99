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
