// The console as operators use it, against a real payhub, in a real browser.
import { after } from 'node:test';
import { acts } from './acts.mjs';
import { batches } from './batches.mjs';
import { close } from './browser.mjs';
import { docs } from './docs.mjs';
import { hostile } from './hostile.mjs';
import { stop } from './hub.mjs';
import { login } from './login.mjs';
import { models } from './models.mjs';
import { record } from './record.mjs';
import { screens } from './screens.mjs';
import { tasks } from './tasks.mjs';
import { totals } from './totals.mjs';
import { trouble } from './trouble.mjs';

after(async () => { await close(); await stop(); });
screens();
acts();
batches();
trouble();
hostile();
tasks();
totals();
record();
models();
login();
docs();
