// Writes the English texts that the operations API and the command line share with the console. --check only compares them.
import { readFileSync, writeFileSync } from 'node:fs';
import { runnerImport } from 'vite';

const file = new URL('../../words/english.json', import.meta.url);
const shared = /^(item|work|entry|next|decision|kind|operation|break|action\.kind|does|moves|risk|warning|legs\.role|fact|reason|advice|exception)\.|^effect\.(movements|total)$/;

const { module: { en } } = await runnerImport('./src/texts/en.ts');
const keys = Object.keys(en).filter(key => shared.test(key)).sort();
const text = JSON.stringify(en, keys, 1) + '\n';
if (!process.argv.includes('--check')) writeFileSync(file, text);
else if (readFileSync(file, 'utf8') !== text) process.exitCode = 1;
