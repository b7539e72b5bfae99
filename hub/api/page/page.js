const operations = new URLSearchParams(location.search).has('operations');
document.getElementById(operations ? 'operations' : 'payments').setAttribute('aria-current', 'page');

SwaggerUIBundle({
  dom_id: '#reference',
  url: operations ? '/api/v1/openapi.json' : '/openapi.json',
  deepLinking: true,
  defaultModelsExpandDepth: 0,
  validatorUrl: null, // the default is an online service
});
