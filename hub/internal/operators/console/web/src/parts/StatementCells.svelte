<script lang="ts">
  // The cells of a statement's table, in which a user points at the header, the columns and the rows that are no movements.
  import { columnsOf, type Layout, type Sample } from '../api/reconciliations';
  import type { Schemas } from '../api/types';
  import { money } from '../format';
  import { named, t } from '../texts/index.svelte';

  type Table = Schemas['StatementTable'];
  type Row = Table['rows'][number];

  let { table, read, layout = $bindable(), changed }: { table: Table; read: Sample['read']; layout: Layout; changed: () => void } = $props();
  const names = [
    'id', 'reference', 'date', 'amount', 'debit', 'credit', 'direction', 'status', 'currency', 'fee', 'balance', 'description', 'memo',
  ] as const;
  const lists = ['ignore', 'opening', 'closing', 'totals'] as const;
  let headerLine = $derived(table.headerLine);
  let positions = $derived(table.positions);
  const header = $derived(table.rows.find(row => row.line === headerLine)?.cells ?? []);
  const width = $derived(Math.max(...table.rows.map(row => row.cells.length)));

  function declare() {
    // A column that the user has taken away must not be recognised again.
    const absent = [...Object.keys(table.positions), ...Object.keys(layout.columns)].map(name => [name, '-']);
    layout.columns = { ...Object.fromEntries(absent), ...columnsOf(table, headerLine, positions) };
    if (Object.keys(positions).length) changed();
  }

  const nameAt = (position: number) => names.find(name => positions[name] === position) ?? '';

  function chooseColumn(position: number, name: string) {
    // A description may also be the cell that has the reference.
    const others = Object.entries(positions).filter(([other, at]) => at !== position || name === 'reference' && other === 'description');
    positions = Object.fromEntries(name ? [...others, [name, position]] : others);
    declare();
  }

  /** The label of a row, without a date or a number that the next file would not have. */
  const markOf = (row: Row) => (row.cells.find(cell => /^\p{L}/u.test(cell))?.replace(/\s+\d.*$/s, '') ?? row.cells.find(Boolean) ?? '');

  function roleOf(row: Row): string {
    if (row.line === headerLine) return 'header';
    if (layout.end && layout.end === markOf(row)) return 'end';
    return lists.find(list => layout[list].includes(markOf(row))) ?? '';
  }

  function chooseRole(row: Row, role: string) {
    const mark = markOf(row);
    for (const list of lists) layout[list] = [...layout[list].filter(other => other !== mark), ...list === role ? [mark] : []];
    if (layout.end === mark) layout.end = '';
    if (role === 'end') layout.end = mark;
    if (role === 'header') {
      layout.headerLine = headerLine = row.line;
      layout.columns = {};
      positions = {};
    } else declare();
  }
</script>

<div class="scroll"><table aria-label={t('layout')}>
  <thead><tr>
    <th>{t('layout.line')}</th><th>{t('layout.read')}</th>
    {#each { length: width }, i (i)}
      <th><label><span>{header[i] || `#${i + 1}`}</span><select value={nameAt(i + 1)} onchange={e => chooseColumn(i + 1, e.currentTarget.value)}>
        <option value="">–</option>
        {#each names as name (name)}<option value={name}>{t(`column.${name}`)}</option>{/each}
      </select></label></th>
    {/each}
  </tr></thead>
  <tbody>
    {#each table.rows as row (row.line)}
      {const r = $derived(read?.find(other => other.line === row.line))}
      <tr class={{ soft: row.line <= headerLine }}>
        <td><label class="row line">{row.line}
          <select aria-label={t('layout.line.role', { line: row.line })} value={roleOf(row)} onchange={e => chooseRole(row, e.currentTarget.value)}>
            <option value="">–</option>
            {#each ['header', ...lists, 'end'] as const as role (role)}<option value={role}>{t(`layout.line.${role}`)}</option>{/each}
          </select>
        </label></td>
        <td>{#if r}
          <strong>{money(r.amount, r.currency)}</strong> {r.day} {#if r.status}{named('layout.status', r.status)}{/if}
          <div class="soft small">{r.references?.slice(0, 3).join(' · ')}</div>
        {/if}</td>
        {#each { length: width }, i (i)}<td>{row.cells[i] ?? ''}</td>{/each}
      </tr>
    {/each}
  </tbody>
</table></div>

<style>
  select { min-width: 8rem; }
  .line { flex-wrap: nowrap; justify-content: space-between; }
</style>
