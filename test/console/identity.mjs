// An OpenID Connect provider, and the users of the tests.
import { generateKeyPairSync, sign } from 'node:crypto';
import { createServer } from 'node:http';
import { text as bodyOf } from 'node:stream/consumers';

/** A user's name is also its group, and amina is among the reviewers too. dev has every role of staff, and robot those of programs. */
const roles = [
  { role: 'operator', groups: ['ada', 'reviewers', 'dev'] },
  { role: 'approver', groups: ['grace', 'dev'] },
  { role: 'viewer', groups: ['vera'], tenants: ['greenbank'] },
  { role: 'operator', groups: ['gita'], tenants: ['greenbank'] },
  { role: 'operator', groups: ['bheki'], tenants: ['bluebank'] },
  ...['deployer', 'administrator'].map(role => ({ role, groups: ['dev'] })),
  ...['payment-client', 'connector', 'hub'].map(role => ({ role, groups: ['robot'] })),
];

const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });

export function token(user, claims) {
  const encoded = value => Buffer.from(JSON.stringify(value)).toString('base64url');
  const now = Math.floor(Date.now() / 1000);
  const groups = user === 'amina' ? [user, 'reviewers'] : [user];
  const body = { iss: issuer, aud: 'payhub', sub: user, preferred_username: user, groups, iat: now, exp: now + 3600, ...claims };
  const text = `${encoded({ alg: 'ES256', kid: 'k' })}.${encoded(body)}`;
  return `${text}.${sign('sha256', Buffer.from(text), { key: keys.privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}

/** It signs the user of a cookie in at once. */
const provider = createServer(async (r, w) => {
  const { pathname, searchParams: query } = new URL(r.url, issuer);
  if (pathname === '/authorize') {
    const code = JSON.stringify([/\buser=(\w+)/.exec(r.headers.cookie)[1], query.get('nonce')]);
    return w.writeHead(302, { Location: `${query.get('redirect_uri')}?${new URLSearchParams({ code, state: query.get('state') })}` }).end();
  }
  let json = { issuer, jwks_uri: issuer + '/keys', authorization_endpoint: issuer + '/authorize', token_endpoint: issuer + '/token', id_token_signing_alg_values_supported: ['ES256'] };
  if (pathname === '/keys') json = { keys: [{ ...keys.publicKey.export({ format: 'jwk' }), kid: 'k', alg: 'ES256', use: 'sig' }] };
  if (pathname === '/token') {
    const [user, nonce] = JSON.parse(new URLSearchParams(await bodyOf(r)).get('code'));
    json = { token_type: 'Bearer', expires_in: 3600, access_token: token(user), id_token: token(user, { aud: 'console', nonce }) };
  }
  w.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(json));
});
await new Promise(listening => provider.listen(0, '127.0.0.1', listening).unref());
const issuer = `http://127.0.0.1:${provider.address().port}`;

/** The flags of a hub that trusts the provider. */
export const loginFlags = Object.entries({
  mode: 'oidc', roles: JSON.stringify(roles), 'oidc.issuer': issuer, 'oidc.audience': 'payhub',
  'oidc.clientId': 'console', 'oidc.clientSecret': 'secret', 'oidc.sessionKey': 'k'.repeat(32),
}).flatMap(([key, value]) => ['--gateway.security.' + key, value]);

/** The origins of those hubs, each with the patterns of the requests that no role of staff allows. */
export const hubsWithLogin = new Map();

/** Gives a browser's context a session. */
export async function signIn(context, origin, user) {
  await context.addCookies([{ name: 'user', value: user, url: issuer }]);
  const landed = await context.request.get(origin + '/auth/login');
  if (!landed.ok()) throw new Error(`the login of ${user}: ${landed.status()} ${await landed.text()}`);
}
