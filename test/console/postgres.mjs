// One PostgreSQL server for all hubs of the test. It ends with the process.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const debian = '/usr/lib/postgresql';
const program = name => (existsSync(debian) ? join(debian, readdirSync(debian).sort((a, b) => a - b).at(-1), 'bin', name) : name);

const folder = mkdtempSync(join(tmpdir(), 'payhub-postgres-'));
const owner = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : {}; // It does not run as root.
if (owner.uid) chownSync(folder, owner.uid, owner.gid);
const options = { ...owner, cwd: folder };
execFileSync(program('initdb'), ['-D', 'data', '-U', 'payhub', '-A', 'trust', '-E', 'UTF8', '--locale=C', '-N'], options);

const free = createServer().listen(0, '127.0.0.1');
await once(free, 'listening');
const port = String(free.address().port);
await once(free.close(), 'close');

const settings = ['fsync=off', 'max_connections=200', 'shared_buffers=32MB'].flatMap(setting => ['-c', setting]);
const server = spawn(program('postgres'), ['-D', 'data', '-h', '127.0.0.1', '-p', port, '-k', '', ...settings], { ...options, stdio: 'ignore' });
server.unref();
process.on('exit', () => { server.kill('SIGQUIT'); rmSync(folder, { recursive: true, force: true, maxRetries: 5 }); });

let databases = 0;

/** Returns the URL of a new database. It throws while the server starts. */
export function newDatabase() {
  const name = 'hub' + ++databases;
  execFileSync(program('createdb'), ['-h', '127.0.0.1', '-p', port, '-U', 'payhub', name], { stdio: 'pipe' });
  return `postgres://payhub@127.0.0.1:${port}/${name}?sslmode=disable`;
}
