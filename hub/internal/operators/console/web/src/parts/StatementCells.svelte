<script lang="ts">
  // The cells of a statement's table, in which a user points at the header, the columns and the rows that are no movements.
  import { columnsOf, type Layout } from '../api/reconciliations';
  import type { Schemas } from '../api/types';
  import { t } from '../texts/index.svelte';

  type Table = Schemas['StatementTable'];
  type Row = Table['rows'][number];

  let { table, layout = $bindable(), changed }: { table: Table; layout: Layout; changed: () => void } = $props();
  const names = [
    'id', 'reference', 'date', 'amount', 'debit', 'credit', 'direction', 'status', 'currency', 'fee', 'balance', 'description',
  ] as const;
  let headerLine = $derived(table.headerLine);
  let positions = $derived(table.positions);
  const header = $derived(table.rows.find(row => row.line === headerLine)?.cells ?? []);
  const width = $derived(Math.max(...table.rows.map(row => row.cells.length)));

  function declare() {
    layout.columns = columnsOf(table, headerLine, positions);
    if (Object.keys(positions).length) changed();
  }

  const nameAt = (position: number) => names.find(name => positions[name] === position) ?? '';

  function chooseColumn(position: number, name: string) {
    // A description may also be the cell that has the reference.
    const others = Object.entries(positions).filter(([other, at]) => at !== position || name === 'reference' && other === 'description');
    positions = Object.fromEntries(name ? [...others, [name, position]] : others);
    declare();
  }

  const markOf = (row: Row) => row.cells.find(Boolean) ?? '';

  function roleOf(row: Row): string {
    if (row.line === headerLine) return 'header';
    if (layout.end && layout.end === markOf(row)) return 'end';
    return layout.ignore.includes(markOf(row)) ? 'ignore' : '';
  }

  function chooseRole(row: Row, role: string) {
    const mark = markOf(row);
    layout.ignore = layout.ignore.filter(other => other !== mark);
    if (layout.end === mark) layout.end = '';
    if (role === 'ignore') layout.ignore.push(mark);
    if (role === 'end') layout.end = mark;
    if (role === 'header') {
      headerLine = row.line;
      positions = {};
    }
    declare();
  }
</script>

<div class="scroll"><table aria-label={t('layout')}>
  <thead><tr>
    <th>{t('layout.line')}</th>
    {#each { length: width }, i (i)}
      <th><label><span>{header[i] || `#${i + 1}`}</span><select value={nameAt(i + 1)} onchange={e => chooseColumn(i + 1, e.currentTarget.value)}>
        <option value="">–</option>
        {#each names as name (name)}<option value={name}>{t(`column.${name}`)}</option>{/each}
      </select></label></th>
    {/each}
  </tr></thead>
  <tbody>
    {#each table.rows as row (row.line)}
      <tr class:soft={row.line <= headerLine}>
        <td><label class="row line">{row.line}
          <select aria-label={t('layout.line.role', { line: row.line })} value={roleOf(row)} onchange={e => chooseRole(row, e.currentTarget.value)}>
            <option value="">–</option>
            {#each ['header', 'ignore', 'end'] as const as role (role)}<option value={role}>{t(`layout.line.${role}`)}</option>{/each}
          </select>
        </label></td>
        {#each { length: width }, i (i)}<td>{row.cells[i] ?? ''}</td>{/each}
      </tr>
    {/each}
  </tbody>
</table></div>

<style>
  select { min-width: 8rem; }
  .line { flex-wrap: nowrap; justify-content: space-between; }
</style>
