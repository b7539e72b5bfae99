import { isIP } from 'node:net';
import nodeTls, { type ConnectionOptions, type TLSSocket } from 'node:tls';

import { Zeebe } from '@camunda8/sdk';

/**
 * grpc-js sends even an IP address as the TLS server name, for which Node.js throws, and the client has no option
 * against it. This changes only such calls. The certificate is still checked against their host, that address.
 */
function allowTlsToAddresses(): void {
  const original = nodeTls.connect as (...values: unknown[]) => TLSSocket;
  nodeTls.connect = (first: unknown, ...rest: unknown[]) => {
    const { host = '', servername } = (first ?? {}) as ConnectionOptions;
    const isRejected = servername === host && isIP(host) !== 0;
    return original(isRejected ? { ...(first as object), servername: undefined } : first, ...rest);
  };
}
allowTlsToAddresses();

/** Returns a client as the `ZEEBE_*` and `PAYHUB_*` variables describe it. It also reads its own `CAMUNDA_*` ones. */
export function connect(): Zeebe.ZeebeGrpcClient {
  const env = (name: string): string | undefined => (process.env[name] === '' ? undefined : process.env[name]);
  const [token, cert, key] = [env('PAYHUB_TOKEN'), env('PAYHUB_CERT'), env('PAYHUB_KEY')];
  if ((cert === undefined) !== (key === undefined)) throw new Error('PAYHUB_CERT and PAYHUB_KEY must be set together');
  const oauth = token === undefined && env('ZEEBE_CLIENT_ID') !== undefined;
  const tokenUrl = env('ZEEBE_AUTHORIZATION_SERVER_URL') ?? env('CAMUNDA_OAUTH_URL');
  if (oauth && !(tokenUrl && env('ZEEBE_CLIENT_SECRET'))) {
    throw new Error('ZEEBE_CLIENT_ID needs ZEEBE_CLIENT_SECRET and ZEEBE_AUTHORIZATION_SERVER_URL');
  }
  const ca = env('ZEEBE_CA_CERTIFICATE_PATH') ?? env('CAMUNDA_CUSTOM_ROOT_CERT_PATH');
  const tls = oauth || (ca ?? token ?? cert) !== undefined || env('ZEEBE_INSECURE_CONNECTION') === 'false';
  const address = `${tls ? 'grpcs' : 'grpc'}://${env('ZEEBE_ADDRESS') ?? '127.0.0.1:26500'}`;
  return new Zeebe.ZeebeGrpcClient({
    config: {
      ZEEBE_GRPC_ADDRESS: env('ZEEBE_GRPC_ADDRESS') ?? address,
      CAMUNDA_OAUTH_URL: tokenUrl,
      CAMUNDA_TOKEN_SCOPE: env('ZEEBE_TOKEN_SCOPE') ?? env('CAMUNDA_TOKEN_SCOPE'),
      CAMUNDA_TOKEN_DISK_CACHE_DISABLE: true,
      CAMUNDA_CUSTOM_ROOT_CERT_PATH: ca,
      CAMUNDA_CUSTOM_CERT_CHAIN_PATH: cert ?? env('CAMUNDA_CUSTOM_CERT_CHAIN_PATH'),
      CAMUNDA_CUSTOM_PRIVATE_KEY_PATH: key ?? env('CAMUNDA_CUSTOM_PRIVATE_KEY_PATH'),
      ...(token === undefined ? {} : { CAMUNDA_AUTH_STRATEGY: 'BEARER', CAMUNDA_OAUTH_TOKEN: token }),
      zeebeGrpcSettings: { ZEEBE_CLIENT_LOG_LEVEL: 'NONE' },
    },
  });
}

/** A job as the gateway sends it. */
export interface ActivatedJob {
  key: string;
  processInstanceKey: string;
  elementInstanceKey: string;
  elementId: string;
  retries: number;
  customHeaders: string;
  variables: string;
}

type Command = 'completeJob' | 'failJob' | 'setVariables' | 'throwError' | 'updateJobTimeout';
type Call<Rest extends unknown[], Result> = (
  request: object,
  metadata: unknown,
  options: object,
  ...rest: Rest
) => Result;

interface Connection {
  getAuthToken(): Promise<unknown>;
  client: Record<Command, Call<[(error: Error | null) => void], unknown>> & {
    activateJobs: Call<[], AsyncIterable<{ jobs: ActivatedJob[] }>>;
  };
}

/**
 * Calls the gateway over the client's connection and credentials. The client's public methods parse decimals as
 * floats, print jobs that they cannot parse, and have no deadlines. This class uses the gRPC stub below them, which
 * is why package.json pins the client's version.
 */
export class Gateway {
  readonly #connection: Promise<Connection>;

  constructor(client: Zeebe.ZeebeGrpcClient) {
    this.#connection = (client as unknown as { grpc: Promise<Connection> }).grpc;
  }

  async *activateJobs(request: object, timeoutMs: number): AsyncIterable<ActivatedJob> {
    const connection = await this.#connection;
    const metadata = await connection.getAuthToken();
    const responses = connection.client.activateJobs(request, metadata, { deadline: Date.now() + timeoutMs });
    for await (const response of responses) yield* response.jobs;
  }

  async send(command: Command, request: object, timeoutMs: number): Promise<void> {
    const connection = await this.#connection;
    const metadata = await connection.getAuthToken();
    await new Promise<void>((resolve, reject) => {
      connection.client[command](request, metadata, { deadline: Date.now() + timeoutMs }, (error) => {
        if (error) reject(error);
        else resolve();
      });
    });
  }
}
