// What an operator can do to a rail or an account system.
import { type Place, placeName, type Rail } from '../api/rails';
import type { Act } from './acts';

/** Resumes a paused rail, and pauses any other. */
export function pauseOrResume(rail: Rail): Act {
  const verb = rail.pause ? 'resume' : 'pause';
  return {
    title: `rail.${verb}.title`, subject: `${rail.id}, ${rail.tenantId}`, button: `rail.${verb}`, danger: verb === 'pause', fields: [],
    path: `/api/v1/rails/${encodeURIComponent(rail.tenantId)}/${encodeURIComponent(rail.id)}/${verb}`,
    body: () => ({}), command: () => ['rail', verb, rail.id, '--tenant', rail.tenantId],
  };
}

export const confirmMove = (place: Place): Act => ({
  title: 'places.move.title', subject: placeName(place), button: 'places.move.confirm', danger: true, fields: [],
  path: `/api/v1/places/${encodeURIComponent(place.tenantId)}/confirm-move`,
  body: () => ({ rail: place.rail ?? place.system }), command: () => ['place', 'confirm-move', placeName(place)],
});
