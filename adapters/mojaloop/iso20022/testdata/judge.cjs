// Converts and validates messages with Mojaloop's own code. Usage: node judge.cjs NODE_MODULES API_DEFINITION FILE
// The verdicts replace the cases in FILE.
const fs = require('node:fs');
const load = require('node:module').createRequire(process.argv[2] + '/');
const { TransformFacades } = load('@mojaloop/ml-schema-transformer-lib');
const { OpenAPIValidator } = load('openapi-backend');

(async () => {
  const definition = await load('@apidevtools/swagger-parser').dereference(process.argv[3]);
  const ajvOpts = { strict: false, logger: false, unicodeRegExp: false };
  const validator = new OpenAPIValidator({ definition, ajvOpts, lazyCompileValidators: true });
  const verdicts = [];
  for (const c of JSON.parse(fs.readFileSync(process.argv[4], 'utf8'))) {
    const operation = c.Method.toLowerCase() + (c.IsError ? 'Error' : '');
    const quote = { CdtTrfTxInf: c.Echo };
    const encoded = await TransformFacades.FSPIOP[c.Resource][operation]({
      body: c.FSPIOP,
      headers: { 'fspiop-source': c.Source, 'fspiop-destination': c.Destination },
      params: { Type: 'MSISDN', ID: c.ID },
      $context: { isoPostQuote: quote, isoPostQuoteResponse: quote },
    });
    const decoded = await TransformFacades.FSPIOPISO20022[c.Resource][operation]({ body: c.ISO });
    const path = ['', c.Resource, c.ID, c.IsError && 'error'].filter((part, i) => part || i === 0).join('/');
    const { errors } = validator.validateRequest({ method: c.Method, path, body: c.ISO, headers: { 'content-type': 'application/json' } });
    const violations = (errors || []).filter((e) => e.instancePath.startsWith('/requestBody'));
    verdicts.push({ ISO: encoded.body, FSPIOP: decoded.body, Violations: violations.map((e) => `${e.instancePath} ${e.message}`) });
  }
  fs.writeFileSync(process.argv[4], JSON.stringify(verdicts));
})().catch((error) => { // Mojaloop's logger would swallow it
  fs.writeSync(2, error.stack + '\n');
  process.exit(1);
});
