// Placement of counters on a diagram, in diagram coordinates.
export interface Box { x: number; y: number; width: number; height: number }

const height = 20;
const gap = 2;

function overlap(a: Box, b: Box): number {
  const width = Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x);
  const high = Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y);
  return Math.max(0, width) * Math.max(0, high);
}

/** Returns the place around a shape that covers the least of the obstacles. On a tie it prefers the given side, above the shape. */
export function placeSign(shape: Box, text: string, side: 'start' | 'end', obstacles: Box[]): Box {
  const width = Math.max(height, 12 + 7 * text.length);
  const centre = shape.x + shape.width / 2;
  // The middle of each edge is left to sequence flows.
  const inside = [Math.min(shape.x, centre - 6 - width), Math.max(shape.x + shape.width - width, centre + 6)];
  const outside = [shape.x - width - gap, shape.x + shape.width + gap];
  if (side === 'end') { inside.reverse(); outside.reverse(); }
  const above = shape.y - height - gap, below = shape.y + shape.height + gap;
  const beside = [shape.y - height / 2, shape.y + shape.height - height / 2, above, below];
  const places = [
    ...[above, below].flatMap(y => inside.map(x => ({ x, y, width, height }))),
    ...beside.flatMap(y => outside.map(x => ({ x, y, width, height }))),
  ];
  const covered = places.map(p => obstacles.reduce((area, o) => area + overlap(p, o), 0));
  return places[covered.indexOf(Math.min(...covered))];
}
