import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vite';

// The built files are committed and embedded in the binary, so the same sources must give the same bytes on every machine:
// names come from contents, and the classes of components from their styles, never from a path.
export default defineConfig({
  base: '/console/',
  plugins: [svelte({ compilerOptions: { cssHash: ({ hash, css }) => 's' + hash(css) } })],
  // The index of this package also exports its editor, which would add CodeMirror to a page that only shows decisions.
  resolve: { alias: [{ find: /^dmn-js-boxed-expression$/, replacement: 'dmn-js-boxed-expression/lib/Viewer' }] },
  build: {
    outDir: '../dist',
    emptyOutDir: true,
    target: 'es2022',
    assetsInlineLimit: 0, // the policy of the page allows no data: addresses
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
  },
  server: {
    // npx vite, for work on the console: payhub dev answers the calls.
    proxy: { '/api': 'http://127.0.0.1:8080', '/auth': 'http://127.0.0.1:8080', '/channel': 'http://127.0.0.1:8080', '/sim': 'http://127.0.0.1:8080', '/v1': 'http://127.0.0.1:8080', '/v2': 'http://127.0.0.1:8080' },
  },
});
