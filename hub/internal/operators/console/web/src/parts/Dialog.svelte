<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Attachment } from 'svelte/attachments';
  import { t } from '../texts/index.svelte';

  let { title, close, children, wide = false }: { title: string; close: () => void; children: Snippet; wide?: boolean } = $props();

  /** The browser keeps the focus inside, closes with Escape, and gives the focus back. */
  const show: Attachment<HTMLDialogElement> = d => {
    const before = document.activeElement as HTMLElement | null;
    d.showModal();
    d.querySelector<HTMLElement>('[autofocus]')?.focus({ preventScroll: true });
    d.scrollTop = 0; // The evidence comes first, also on a phone.
    return () => { d.close(); before?.isConnected && before.focus(); };
  };
</script>

<!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_noninteractive_element_interactions -->
<dialog class={{ wide }} {@attach show} aria-labelledby="dialog-title" oncancel={e => { e.preventDefault(); close(); }} onclick={e => { if (e.target === e.currentTarget) close(); }}>
  <div>
    <header><h2 id="dialog-title">{title}</h2><button type="button" class="plain" onclick={close} aria-label={t('close')}>✕</button></header>
    {@render children()}
  </div>
</dialog>

<style>
  dialog { width: min(34rem, calc(100vw - 1.5rem)); max-height: calc(100dvh - 2rem); padding: 0; border: 1px solid var(--line); border-radius: 10px; background: var(--card); color: var(--text); box-shadow: 0 12px 48px #0006; }
  dialog.wide { width: min(44rem, calc(100vw - 1.5rem)); }
  dialog::backdrop { background: #0b0e1480; }
  div { padding: 1.1rem 1.25rem 1.25rem; }
  header { display: flex; justify-content: space-between; align-items: center; margin-bottom: .25rem; }
  h2 { font-size: var(--l); }
  header button { margin-right: -.5rem; }
</style>
