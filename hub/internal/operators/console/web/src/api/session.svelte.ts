// The signed-in user. There is none if payhub runs without login, as payhub dev does.
export interface User {
  username: string;
  displayName?: string;
  roles?: string[];
  tenants?: (string | { tenantId: string })[];
  canLogout?: boolean;
}

const lastLogin = 'payhub.login';
/** A 401 this soon after a redirect means that the login did not help, so another redirect would loop. In ms. */
const loopWindow = 30_000;

let user = $state.raw<User>();
let signedOut = $state(false);
let signingOut = false;

/** The time without input after which requests no longer extend the session, in ms. */
const idleAfter = 60_000;
let lastInput = Date.now();
for (const input of ['pointerdown', 'pointermove', 'keydown', 'wheel']) addEventListener(input, () => { lastInput = Date.now(); }, { capture: true, passive: true });

export const session = {
  get user() { return user; },
  get signedOut() { return signedOut; },
  get idle() { return Date.now() - lastInput > idleAfter; },
  start(me: User) { user = me.username ? me : undefined; },
  /** Runs a logout. A poll can get its 401 before the logout has its response. */
  async leave(logout: () => Promise<unknown>) {
    signingOut = true;
    try { await logout(); session.end(); } finally { signingOut = false; }
  },
  end() { user = undefined; signedOut = true; },
};

/** Goes to the login, which returns to the current page. */
export function login() {
  sessionStorage.setItem(lastLogin, String(Date.now()));
  location.assign('/auth/login?' + new URLSearchParams({ return: location.pathname + location.search }));
}

/** Handles a 401. It does not redirect after a logout or while the user is away, because single sign-on would sign the user in again. */
export function unauthenticated() {
  if (user && session.idle) session.end();
  if (!signedOut && !signingOut && Date.now() - Number(sessionStorage.getItem(lastLogin)) > loopWindow) login();
}
