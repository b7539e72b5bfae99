// A rail that misbehaves as its reference says, and that echoes the arguments of the methods that no scaffold has.
import * as rail from 'payhub-adapter/rail';

function result(name: string): rail.Result {
  if (name === 'throws') throw new Error('canary');
  if (name === 'forwards') throw Object.assign(new Error('canary'), { statusCode: 429 });
  if (name === 'busy') throw new rail.BusyError();
  if (name === 'unlisted') throw new rail.UnknownOutcomeError('E4711');
  const results = {
    paid: rail.done('R1', undefined, { amount: '26.875', currency: 'NGN' }),
    none: rail.notFound(),
    notSent: rail.notSent('down'),
  };
  return results[name as keyof typeof results];
}

const probe: rail.Rail = {
  async collect(reference, operation) {
    if (reference !== 'waits') return result(reference);
    await rail.Hub.fromEnvironment().callBack(operation.callbackUrl ?? '');
    return rail.pending();
  },
  query: ({ reference }) => Promise.resolve(result(reference)),
  authorize: ({ providerReference }, otp) => Promise.resolve(rail.pending([providerReference, otp].join(' '))),
  submit: (id) => Promise.resolve(result(id)),
  querySubmission(_id, { members }) {
    const names = members.map((member) => member.reference);
    return Promise.resolve(rail.received(rail.members(names, String, result)));
  },
  writeFile: (name) => Promise.resolve({ name, content: 'YQ==' }),
  readFile: ({ name }) => Promise.resolve({ unreadable: name }),
  quote: ({ amount }) => Promise.resolve(rail.done(undefined, undefined, amount)),
  statement: (start, end, after) =>
    Promise.resolve({ movements: [], next: [start.getUTCFullYear(), end.getUTCFullYear(), after].join(' ') }),
  async webhook(request, hub) {
    if (request.headers['x-signature'] !== request.body.toString()) throw new rail.UnauthorizedError();
    await hub.push(request.query, result('paid'));
    return hub.validateIncoming({ account: '1', amount: { currency: 'USD' } });
  },
};
if (process.env.SUBMISSIONS === 'unqueried') delete probe.querySubmission;
await rail.serve(probe);
