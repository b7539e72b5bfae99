<script lang="ts">
  // The tenant filter of a page. It is part of the address.
  import type { Tenant } from '../api/finance';
  import { filter } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  let { tenants = [], value, optional = false }: { tenants?: Tenant[]; value: string; optional?: boolean } = $props();
</script>

<select aria-label={t('run.tenant')} {value} onchange={e => filter({ tenant: e.currentTarget.value, after: '' })}>
  {#if optional}<option value="">{t('tenants.all')}</option>{/if}
  {#each tenants as tenant (tenant.id)}<option value={tenant.id}>{tenant.id}</option>{/each}
</select>

<style>
  select { width: auto; max-width: 100%; }
</style>
