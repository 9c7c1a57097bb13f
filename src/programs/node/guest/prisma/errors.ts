import type { Datasource } from '../../../../plan/prisma-datasource.ts';

/** An error that only the native engine has, because it comes from its driver or its pool. The codes are Prisma's. */
export class NativeError {
  readonly error_code: string | undefined;
  readonly message: string;
  readonly meta: object | null;
  readonly is_panic = false;

  constructor(code: string | undefined, message: string, meta: object | null = null) {
    this.error_code = code;
    this.message = message;
    this.meta = meta;
  }
}

/** An error message of PostgreSQL. The engine turns it into one of Prisma's errors. */
export interface ServerError {
  readonly code: string;
  readonly severity: string;
  readonly message: string;
  readonly detail: string | undefined;
  readonly column: string | undefined;
  readonly hint: string | undefined;
}

export const closed = (): NativeError => new NativeError('P1017', 'Server has closed the connection.');

export const unreachable = ({ host, port }: Datasource): NativeError =>
  new NativeError(
    'P1001',
    `Can't reach database server at \`${host}:${port}\`\n\nPlease make sure your database server is running at \`${host}:${port}\`.`,
    { database_host: host, database_port: port },
  );

export function socketTimeout(seconds: number): NativeError {
  const context = 'Socket timeout (the database failed to respond to a query within the configured timeout).';
  const time = `${seconds}s`;
  return new NativeError('P1008', `Operations timed out after \`${time}\`. Context: ${context}`, { time, context });
}

export const poolTimeout = (seconds: number, limit: number): NativeError =>
  new NativeError(
    'P2024',
    `Timed out fetching a new connection from the connection pool. (Current connection pool timeout: ${seconds}, connection limit: ${limit})`,
    { connection_limit: limit, timeout: seconds },
  );

export function noTransaction(): NativeError {
  const error = 'Unable to start a transaction in the given time.';
  return new NativeError('P2028', `Transaction API error: ${error}`, { error });
}

const LOGIN_CODES: Readonly<Record<string, string>> = {
  '28P01': 'P1000',
  '3D000': 'P1003',
  '28000': 'P1010',
  '53300': 'P2037',
};

/** The error with which the engine's `connect` fails. The client reads its message as JSON. */
export function startError(error: NativeError | ServerError): Error {
  if (error instanceof NativeError) return new Error(JSON.stringify(error));
  const start = error.code === '53300' ? 'Too many database connections opened' : 'Error querying the database';
  return startError(new NativeError(LOGIN_CODES[error.code], `${start}: ${error.severity}: ${error.message}`));
}
