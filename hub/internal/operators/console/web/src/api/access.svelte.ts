// What the user may do, so that the console shows no page or button that payhub would deny. payhub still checks every request.
import { createContext } from 'svelte';
import { get } from './call';
import type { Result } from './types';

interface Restriction { method: string; path: RegExp; tenants: string[] }

let restrictions = $state.raw<Restriction[]>();

function patternOf(path: string): RegExp {
  const segments = path.split('/').map(s => (s === '{tenant}' ? '(?<tenant>[^/]+)' : s.startsWith('{') ? '[^/]+' : s.replaceAll('.', '\\.')));
  return new RegExp(`^${segments.join('/')}$`);
}

/** If they cannot be read, everything is shown, and a denied request reports its own cause. */
export async function readRestrictions(): Promise<void> {
  const list = await get<Result<'listRestrictions'>>('/api/v1/restrictions').catch(() => undefined);
  restrictions = (list?.items ?? []).map(({ route, tenants }) => {
    const [method, path] = route.split(' ');
    return { method, path: patternOf(path), tenants };
  });
}

/** Reports whether the user may send a request, such as "POST /api/v1/batches", for one of some tenants. It is false until that is known.
 * A * in the path stands for any tenant. */
export function may(request: string, tenants?: (string | undefined)[]): boolean {
  const [method, path] = request.split(' ');
  return !!restrictions?.every(r => {
    const match = r.method === method && r.path.exec(path);
    if (!match) return true;
    const named = match.groups?.tenant;
    const wanted = named && named !== '*' ? [decodeURIComponent(named)] : tenants?.filter(Boolean);
    return wanted?.length ? r.tenants.some(tenant => wanted.includes(tenant)) : r.tenants.length > 0;
  });
}

/** Unlike the opposite of may, this is false until the restrictions are known. */
export const isDenied = (request: string | undefined): boolean => !!restrictions && !!request && !may(request);

type Tenants = () => (string | undefined)[];

/** A page calls limitTo with the tenants that it is about, and its buttons read them with pageTenants. */
export const [pageTenants, limitTo] = createContext<Tenants>();
