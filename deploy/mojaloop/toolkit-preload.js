// Fixes a race in ml-testing-toolkit 18.19.2. Start it with: node -r ./toolkit-preload.js src/index.js
//
// The toolkit ends a test step at its callback. If it has not read the request's HTTP response by then, the status is undefined and the
// step fails. This script passes a callback to the step only after that response. It changes no message and no assertion.
const toolkit = require('module').createRequire(require('path').resolve(process.argv[1]))
const axios = toolkit('axios')

const inFlight = new Set()
const send = axios.getAdapter('http')
axios.defaults.adapter = (request) => {
  const response = send(request)
  inFlight.add(response)
  return response.finally(() => inFlight.delete(response))
}

const callbacks = toolkit('./lib/MyEventEmitter').getEmitter('testOutbound')
const emit = callbacks.emit.bind(callbacks)
callbacks.emit = (...event) => {
  Promise.allSettled(inFlight).then(() => setImmediate(emit, ...event))
}
