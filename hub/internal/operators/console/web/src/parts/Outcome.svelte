<script lang="ts">
  // What came of an action at one target.
  import type { Fact } from '../api/types';
  import { statementOf } from '../facts';
  import Technical from './Technical.svelte';

  let { of }: { of: { done: boolean; detail: string; fact?: Fact } } = $props();
  const statement = $derived(statementOf(of.fact, of.done ? 'done' : 'failed', of.detail));
</script>

<span class={['wrap', { bad: !of.done }]}>{statement.text} {statement.next}</span>
<Technical texts={statement.technical} />
